cast:
  coordinator: { drawing: server, color: slate, shows: [] }
  participant: { drawing: bank, color: slate }
  standby: { drawing: server, color: slate, name: "Backup {n}", shows: [] }
colors: { commit: green, abort: red, "yes": violet }
words:
  roles: { coordinator: "", standby: "", working: "", prepared: "", committed: "", aborted: "" }
  messages: { Prepare: Prepare, "Yes": "Yes", "No": "No", Commit: Commit, Abort: Abort, Ack: "", Inquire: Decision?, TakeOver: New ballot, Promise: Promise, Propose: Propose, Accepted: Accepted }
  cells: { balance: balance }
  requests: { transfer: starts the transfer }
  no-timers: true
  reasons:
    [vote-no, locked, log-decision, decide-abort, vote-timeout, wait-for-decision, commit-when-told, abort, abort-unilaterally,
     commit-unilaterally, guess-from-peer, prepare-lost, presume-abort, presume-commit, presume-nothing, recover-coordinator]
rules:
  Coordinator:
    - id: unique-id
      text: "Give each transfer a new ID, and count one vote per bank for that ID"
      cites: [request-votes, count-vote]
      safety: true
    - { id: prepare, text: Send Prepare to every bank, cites: [request-votes] }
    - { id: commit, text: "If all vote yes, send Commit", cites: [log-decision, resend], safety: true }
    - id: log-decision
      text: Before Commit, _
      cites: [log-decision, recover-coordinator]
      knob: log-decision
      choices: { off: log nothing, on: log the decision }
      safety: true
    - { id: abort, text: "On a no or a timeout, send Abort", cites: [decide-abort, vote-timeout] }
    - { id: decide-once, text: "Decide only once: a later vote or timeout changes nothing", safety: true }
    - id: answer
      text: "If asked, repeat the decision, but don’t answer while collecting votes"
      cites: [send-outcome, undecided]
      safety: true
    - id: recover
      text: "After a reboot, resend the logged Commits, and never resume a vote"
      cites: [recover-coordinator]
      safety: true
    - id: no-record
      text: With no record, _
      cites: [presume-abort, presume-commit, presume-nothing]
      knob: no-record
      choices: { wait: don’t answer, commit: answer Commit, abort: answer Abort }
      safety: true
  Bank:
    - { id: vote, text: "Lock the account and vote yes, or vote no", cites: [log-vote, vote-no, locked], safety: true }
    - id: veto
      text: "Vote no if the account is already locked, or short of money"
      cites: [vote-no, locked]
      indent: true
      safety: true
    - id: log-vote
      text: Log _
      cites: [log-vote, recover-participant]
      knob: log-vote
      choices: { off: only the outcome, on: "each yes before sending it" }
      safety: true
    - { id: finish, text: "Follow the decision, and unlock", cites: [commit-when-told, abort], safety: true }
    - { id: own-lock, text: "Release only that transfer’s lock", indent: true, safety: true }
    - id: log-outcome
      text: "Log the outcome and the new balance in one write"
      cites: [commit-when-told, abort]
      indent: true
      safety: true
    - id: timeout
      text: If no decision comes, _
      cites: [wait-for-decision, abort-unilaterally]
      when: { commit-when-told: on }
      knob: wait-for-decision
      choices: { off: abort, on: stay locked and ask }
      safety: true
    - { id: repeat, text: "Answer a repeated or late message from the log, without acting again", safety: true }
    - id: relock
      text: "After a reboot, keep the lock for each logged yes that has no outcome"
      cites: [recover-participant]
      safety: true
    - { id: timeout-commit, text: "If no decision comes, commit", cites: [commit-unilaterally], when: { commit-when-told: off } }
    - id: peer
      text: Ask the other bank. If it’s in doubt too, _
      cites: [cooperative-termination, guess-from-peer]
      indent: true
      when: { cooperative: on, wait-for-decision: on, commit-when-told: on }
      knob: peer-in-doubt
      choices: { wait: wait, abort: abort, commit: commit }
sandbox:
  clocks: Clocks only drive timeouts. A fast coordinator aborts sooner, but a bank that has voted yes must keep waiting.
  figures: { Accounts: locks }
  title: Two healthy banks
  about: A transfer must happen at both banks or at neither. Send some money, and crash the coordinator after the votes.
  cast: { participant: { shows: [balance] } }
  words: { messages: { acknowledge: Ack } }
  counts: [machine, machines]
  sizes: [3, 4, 5]
  resized:
    - nodes: 4
      about: A transfer must happen at every bank or at none. Pay the others €10 each, and crash the coordinator after the votes.
      set: { name-P3: Cleo }
      layout: { map: { wide: [Coordinator, Ana Bo Cleo] } }
      cast: { Cleo: { name: Cleo’s bank, color: teal } }
      requests:
        - { id: ana-pays, by: Coordinator, at: Ana, label: Pay all, run: transfer 10 P1 P2 P3 }
        - { id: bo-pays, by: Coordinator, at: Bo, label: Pay all, run: transfer 10 P2 P1 P3 }
        - { id: cleo-pays, by: Coordinator, at: Cleo, label: Pay all, run: transfer 10 P3 P1 P2 }
    - nodes: 5
      set: { name-P4: Dan }
      layout: { map: { wide: [Coordinator, Ana Bo Cleo Dan] } }
      cast: { Dan: { name: Dan’s bank, color: amber } }
      requests:
        - { id: ana-pays, by: Coordinator, at: Ana, label: Pay all, run: transfer 10 P1 P2 P3 P4 }
        - { id: dan-pays, by: Coordinator, at: Dan, label: Pay all, run: transfer 10 P4 P1 P2 P3 }
  situations:
    - title: A crashed coordinator
      about: Both banks have voted yes, so neither may decide alone. Restart the coordinator to unlock them.
      dare: block
    - title: Only one bank knows
      about: The coordinator crashed after one bank heard the decision. Here, the banks may ask each other.
      dare: ask-a-friend
      until: run 220ms
    - title: A bank that guesses
      about: Bo’s bank has missed the abort, and it commits when in doubt. Watch the total.
      dare: tear
      until: run 220ms
