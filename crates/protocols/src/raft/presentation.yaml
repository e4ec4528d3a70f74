cast:
  server: { drawing: server, color: slate }
colors: { AppendEntries: slate }
words:
  roles: { client: "" }
  messages: { request vote: Vote?, grant vote: "Yes", refuse vote: "No", append: "{value}", store: Stored }
  cells: { term: term }
  requests: { write: "adds {value}", append: "adds {value}" }
rules:
  Leader:
    - { id: heartbeat, text: Keep sending heartbeats, cites: [heartbeat] }
    - { id: back, text: "If a copy is refused, go back one slot", cites: [decrement-next-index] }
    - { id: append, text: "Log each write, and send copies", cites: [accept-request] }
    - { id: stamp, text: "Stamp each new entry with my term, and never change an older one", cites: [accept-request] }
    - id: commit
      text: Commit an entry once _ it
      cites: [commit-current-term, commit-by-count]
      knob: all-copies
      choices: { "off": a majority has, "on": every server has }
    - id: count
      text: Count copies of _
      indent: true
      cites: [commit-by-count, defer-earlier-term]
      knob: commit-current-term
      choices: { "off": entries from any term, "on": this term’s entries only }
    - { id: matched, text: "Count a follower only up to the last slot that it has confirmed as matching", indent: true, cites: [update-match-index] }
    - { id: earlier, text: A commit covers all earlier slots, indent: true, cites: [commit-current-term] }
    - id: elected
      text: When elected, _
      cites: [win-election, commit-on-election]
      knob: no-op
      choices: { "off": wait for the next write, "on": add an empty “no-op” entry, commit-anyway: commit the whole log }
    - id: read
      text: Answer a read _
      cites: [accept-request, serve-read, serve-unconfirmed-read]
      knob: reads
      choices: { log: through the log, leader: from memory }
    - id: confirm
      text: Trust my memory _
      cites: [defer-read, confirm-leadership, serve-unconfirmed-read]
      knob: confirm-leadership
      choices: { "off": while I’m the leader, "on": once a majority replies }
  Changing members:
    - { id: change, text: "Log a change of voters, and send copies", cites: [change-membership] }
    - { id: latest, text: "In commits and elections, count only the latest voters in my log, committed or not, even if they exclude me", cites: [change-membership], safety: true }
    - id: switch
      text: To change several, _
      cites: [change-membership, leave-joint-consensus]
      knob: switch
      choices: { direct: switch when the entry arrives, on-commit: switch when the entry commits, joint: first require both majorities }
      safety: true
    - { id: leave, text: "Once that entry commits, finish with an entry for the new voters alone", indent: true, cites: [leave-joint-consensus], when: { switch: joint }, safety: true }
    - id: next
      text: Start a change once the last is _
      cites: [change-membership, change-pending]
      knob: next-change
      choices: { copied: on a follower, committed: committed, everywhere: on every voter }
      safety: true
    - id: first
      text: A new leader may start one _
      cites: [change-membership, change-after-commit]
      knob: change-after-commit
      choices: { "off": right away, "on": after its first commit }
      safety: true
    - id: promote
      text: A new server votes _
      cites: [change-membership, promote-learner]
      knob: promotion
      choices: { at-once: right away, responsive: once it responds, caught-up: once it has caught up }
  Follower:
    - { id: store, text: "Copy in slot order, erasing rivals", cites: [append-entries, repair-conflict] }
    - id: vote
      text: Vote yes, unless _
      cites: [grant-vote, up-to-date]
      when: { up-to-date: "on" }
      knob: longest-log
      choices: { "off": my last entry is newer, "on": my log is longer }
    - { id: tie, text: "If the last terms match, ignore the lengths", indent: true, cites: [grant-vote], when: { ignore-length: "on" } }
    - { id: anyone, text: Vote for whoever asks first, cites: [grant-vote], when: { up-to-date: "off" } }
    - id: check
      text: A copy must follow _
      cites: [consistency-check, append-entries]
      knob: previous-entry
      choices: { matching: the leader’s previous entry, any: an entry of any kind, current-term: an entry from this term }
    - { id: previous, text: "Refuse a copy unless I have the leader’s previous entry, with the same index and term", cites: [consistency-check], when: { previous-entry: matching } }
    - id: erase
      text: If the copy’s slot is full, _
      cites: [repair-conflict]
      knob: filled-slot
      choices: { compare: erase from there if terms differ, truncate: always erase from there on, keep: skip it as a duplicate }
    - { id: learn, text: "Commit what the leader has committed, but only as far as its message shows that our logs match", cites: [learn-commit] }
  Candidate:
    - { id: run, text: "No heartbeat? Start a term, and ask for votes", cites: [start-election] }
    - id: delay
      text: Time out after _
      indent: true
      cites: [start-election, restart-election]
      knob: election-max
      choices: { 150ms: a fixed time, other: a random time }
    - { id: self, text: "Vote for myself, and count each voter once in this term", indent: true, cites: [start-election] }
    - id: win
      text: Lead once _ has voted for me
      cites: [win-election]
      knob: unanimous
      choices: { "off": a majority, "on": every server }
    - id: retry
      text: If my election times out, _
      cites: [restart-election, repeat-election, lead-unopposed]
      knob: split-vote
      choices: { same-term: resend my requests, new-term: run in the next term, unopposed: lead if nobody said no }
    - { id: campaign, text: "To lead, start a new term, vote for myself, and win a majority in that term", cites: [win-election] }
  Voter:
    - { id: once, text: Give my one vote to whoever asks first, cites: [grant-vote, one-vote-per-term] }
    - { id: per-term, text: "Vote for at most one candidate per term", safety: true }
    - { id: restriction, text: "Refuse a candidate whose last entry is older than mine: compare terms, then indexes", indent: true, when: { up-to-date: "on" }, safety: true }
    - id: save
      text: Keep my vote _
      cites: [persist-vote, forget-vote]
      unless: { forget-own-vote: "on" }
      knob: persist-vote
      choices: { "off": in memory, "on": on disk }
    - { id: own, text: Save only my votes for others, cites: [persist-vote], when: { forget-own-vote: "on" } }
    - id: reset
      text: Get a fresh vote _
      cites: [grant-vote]
      knob: vote-reset
      choices: { heartbeat: once a leader or new term appears, never: only when my own timer runs out, new-term: only when a new term appears }
  Every server:
    - { id: terms, text: "Adopt any higher term, as a follower. Reject requests and replies from lower terms", safety: true }
    - { id: durable, text: "Save my term, vote and log to disk before replying or counting myself", when: { persist-vote: "on" }, safety: true }
    - { id: apply, text: "Apply only committed entries, in order, and each client request only once" }
sandbox:
  clocks: Raft uses clocks only for timeouts and heartbeats, so a fast clock causes needless elections but never loses a saved write.
  sizes: [3, 4, 5, 6, 7]
  figures: { Logs: logs, Votes: tally }
  failures: [committed-by-counting, deposed-leader-reads, two-majorities]
  title: A healthy cluster
  about: Add an item to Ana’s list, and watch the leader copy it to the logs under Figure. Then break something.
  set: { pipelining: on, give-up: on, client-timeout: 1s, heartbeat: 120ms }
  words:
    messages: { ask: "{value}", append: "{value}", store: OK, refuse: "No", not leader: Not leader }
    reasons: [up-to-date, repair-conflict]
  before: |
    fire S1 election
    run 50ms
    invoke C1 write list=milk
    run 140ms
  requests:
    - { id: add-item, by: C1, label: Add item, run: write list=$, values: [milk, eggs, tea, jam, rice, bread, figs, salt, oats, kale, tuna] }
  rules: [heartbeat, back, append, commit, count, store, vote, anyone, check, run, delay, win, retry, per-term, save, own, reset]
  per-second: 25ms
  situations:
    - title: A split vote
      about: The leader has crashed, and S2 and S5 have two votes each. Random timeouts will break the tie.
      then: [crash S1, run 20ms, fire S2 election, fire S5 election, deliver S2->S3 RequestVote, deliver S5->S4 RequestVote, run 17ms]
    - title: A leader in the minority
      about: S1 can’t commit Ana’s last item. Add another, heal the network, and watch S1’s log.
      dare: two-leaders
      until: run
      then: [invoke C1 write list=eggs, run until 2 leader, run 20ms]
    - title: Figure 8 of the paper
      about: Slot 2 is on a majority, but isn’t committed. If S1 crashes and S5 wins, it can still be overwritten.
      script: figure-8
      until: "# (d)"
      set: { clients: 1, latency: constant 10ms }
      then: [run 12ms]
