cast:
  server: { drawing: server, color: slate, volatile: true }
  disk: { drawing: disk, color: slate, name: Disk }
words:
  roles: { alone: primary, asks the disk: asking, client: "", waiting: "", shared disk: "" }
  messages:
    write: "{value}"
    read: Read
    saved: Saved
    answer: "{value}"
    log write: "{value}"
    log read: ""
    has: Ack
    may I go on?: Pick me
    "yes": You win
    "no": Too late
    ask me: ""
  cells: { has: value, told: sees, mark: winner, held: on hold }
rules:
  Primary:
    - { id: log, text: "Log each request in the next slot. A retry has the same unique ID, and keeps its slot", safety: true }
    - { id: copy, text: Copy each write to the backup, cites: [output-rule, reply-immediately], safety: true }
    - id: reply
      text: Say “Saved” _
      cites: [reply-immediately, release]
      safety: true
      knob: output-rule
      choices: { "off": at once, "on": after the backup’s ack }
    - id: reads
      text: Copy reads too, and hold every reply until the ack for its slot
      when: { output-rule: "on" }
      safety: true
    - { id: late, text: "If the ack is late, say it anyway", indent: true, cites: [abandon-ack], when: { abandon-ack: "on" } }
    - id: lone-primary
      text: If the backup is silent, _
      cites: [suspect-backup]
      safety: true
      knob: lone-primary
      choices: { go-live: carry on alone, claim: claim the disk, wait: wait for it }
  Backup:
    - { id: store, text: "Store each copy, and send an ack", cites: [replay], safety: true }
    - id: in-order
      text: Skip a copy that would leave a gap, store no slot twice, and never answer a client
      indent: true
      safety: true
    - id: lone-backup
      text: If the primary is silent, _
      cites: [suspect-primary]
      safety: true
      knob: lone-backup
      choices: { go-live: take over, claim: claim the disk, wait: wait for it }
  Both:
    - id: claiming
      text: "A claim is an atomic test-and-set that returns the winner’s name. While it’s pending, answer and ack nothing"
      when: { test-and-set: "on" }
      safety: true
    - { id: claim, text: "The first claim wins, and the loser halts", cites: [grant, deny, halt], when: { test-and-set: "on" }, safety: true }
    - id: no-answer
      text: If the disk is silent, _
      cites: [retry-claim, abandon-claim]
      safety: true
      when: { test-and-set: "on" }
      knob: retry-claim
      choices: { "off": carry on alone, "on": keep asking }
    - id: winner
      text: The winner serves alone from its whole log, and ignores late copies
      when: { test-and-set: "on" }
      safety: true
    - { id: restart, text: "A server that restarts has lost its log, so it halts", safety: true }
  App:
    - { id: resend, text: "After a failover, resend unsaved writes", cites: [resend], when: { resend: "on" } }
sandbox:
  clocks: Clocks time the heartbeats, so a fast one can cause a needless failover. The disk still picks only one winner.
  layout: { map: { wide: [". North .", "Ana . D", ". South ."] } }
  figures: { Logs: logs }
  about: North copies Ana’s photos to South. When heartbeats stop, the first server to claim the disk carries on alone.
  requests:
    - { id: save, by: Ana, label: Save, run: write k1=$, values: [cat, dog, cow, fox] }
  cast: { server: { shows: [value] } }
  situations:
    - { title: The backup crashes, dare: backup-crashes, until: run }
    - { title: The primary is cut off, dare: halt-the-primary, until: run }
