cast:
  replica: { drawing: database, color: slate }
words:
  roles: { replica: "", sequencer: sequencer }
  messages: { apply: "{text}", submit: "{text}", order: "#{first}", missing: Resend }
  cells: { balance: balance, held back: holding }
  requests: { deposit: "gets a deposit of {value}", interest: "adds {value}% interest" }
  reasons: [hold-back, take-over, already-sequenced, duplicate-command]
  no-timers: true
rules:
  Replica:
    - id: issue
      text: With a new command, _
      cites: [apply-own, submit]
      knob: order
      choices: { sequencer: ask for a number, other: apply it and send it on }
      safety: true
    - { id: identify, text: "Give it a unique ID, which stays the same on a retry and is never reused after a restart", indent: true, when: { order: sequencer }, safety: true }
    - id: receive
      text: Apply commands _
      cites: [apply, apply-fifo, apply-causal]
      unless: { order: sequencer }
      knob: order
      choices: { none: as they arrive, fifo: in each sender’s order, causal: after their causes }
    - id: apply
      text: Apply commands _
      cites: [apply-ordered, hold-back]
      when: { order: sequencer }
      knob: apply-early
      choices: { "off": in the order of their numbers, "on": as the sequencer’s copies arrive }
      safety: true
    - { id: gaps, text: "Wait for any missing number, and ignore duplicates", indent: true, when: { order: sequencer }, safety: true }
    - { id: deterministic, text: "Start from the same state as the others, and run only deterministic commands", safety: true }
    - id: timeout
      text: If no number comes, _
      cites: [resubmit, take-over]
      when: { order: sequencer }
      knob: take-over
      choices: { "off": ask again, "on": become the sequencer }
      safety: true
  Sequencer:
    - { id: number, text: "Number each command, and send it to all", cites: [assign-sequence], when: { order: sequencer }, safety: true }
    - { id: save, text: "Use the next number, and save it to disk with the command before telling anyone", indent: true, cites: [assign-sequence], when: { order: sequencer }, safety: true }
    - id: repeat
      text: If a command comes again, _
      cites: [already-sequenced]
      when: { order: sequencer }
      knob: on-repeat
      choices: { ignore: ignore the duplicate, resend: send its old number, renumber: give it the next number }
      safety: true
sandbox:
  clocks: The order comes from sequence numbers, not times. Clocks only decide when to retry.
  figures: { Logs: logs }
  about: Deposits keep arriving at two replicas of one account. Oslo numbers them, so that both use the same order.
  cast: { replica: { shows: [balance] } }
  counts: [replica, replicas]
  sizes: [2, 3, 4]
  situations:
    - { title: The sequencer is down, dare: stop-the-bank }
    - { title: No agreed order, dare: diverge, until: run }
