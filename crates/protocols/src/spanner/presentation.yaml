cast:
  replica: { drawing: database, color: slate }
  Master: { hidden: true }
clocks: analog
colors: { Outcome: gray, nothing: gray }
words:
  roles: { leader: "", client: "", waiting: "" }
  messages: { Commit: "{value}", Committed: OK, Read: Read, Value: "{value}" }
  cells: { ε: "±" }
  no-timers: true
  reasons: [commit, commit-wait, read-timestamp, safe-time, read]
rules:
  On a write:
    - { id: lock, text: "Lock its keys until it’s shown. If it’s a retry, only repeat the outcome", safety: true }
    - { id: clock, text: Stamp it with my clock’s reading, cites: [start], when: { truetime: off } }
    - id: stamp
      text: Stamp it with my _ time
      cites: [start]
      when: { truetime: on }
      knob: write-time
      choices: { earliest: earliest, middle: middle, latest: latest }
      safety: true
    - id: monotonic
      text: "Go higher if needed, to pass every time that I’ve stamped or answered for"
      cites: [start]
      indent: true
      safety: true
    - { id: log, text: "Log it on disk as a new version, and keep the old ones", cites: [start], safety: true }
    - { id: hold, text: Hide it for a while, cites: [commit-wait, wait] }
    - id: wait
      text: Hide it until my _ time passes its stamp
      cites: [commit-wait]
      when: { commit-wait: on }
      knob: full-wait
      choices: { off: middle, on: earliest }
      safety: true
    - { id: reply, text: "Show it, and reply OK", cites: [commit] }
  On a read:
    - id: pick
      text: Read at the reader’s _ time
      cites: [read-timestamp]
      knob: read-time
      choices: { earliest: earliest, middle: middle, latest: latest }
      safety: true
    - { id: same-time, text: "Use that same time on every server", cites: [read-timestamp], indent: true, safety: true }
    - id: safe
      text: Answer _
      cites: [safe-time]
      knob: safe-time
      choices: { off: at once, on: only up to my safe time }
      safety: true
    - id: promise
      text: "Raise my safe time only by promising to stamp nothing at or before it"
      cites: [safe-time]
      indent: true
      when: { safe-time: on }
      safety: true
    - id: pending
      text: "Keep it below every write that is still hidden or in doubt"
      cites: [safe-time]
      indent: true
      when: { safe-time: on }
      safety: true
    - { id: snapshot, text: Return what’s stamped up to the read’s time, cites: [read], safety: true }
  Across servers:
    - id: two-phase
      text: "Commit a write to several servers in two phases, at one timestamp no lower than any of theirs"
      safety: true
    - { id: lease, text: "Lead my shard under a lease, and stamp and promise only times within it", when: { lease-expiry: on }, safety: true }
    - { id: disjoint, text: "Start a new lease, even after a reboot, only once the old one has certainly ended", safety: true }
sandbox:
  clocks: Commits are stamped with the time of day. Their order is right only while every clock is within its error bound.
  figures: { Timestamps: intervals }
  counts: [replica, replicas]
  sizes: [2, 6]
  resized:
    - nodes: 6
      about: Each shard is a Paxos group, whose leader commits a write once a majority has it. Crash a replica, and write.
      cast: { replica: { shows: [] }, X2: { color: amber }, X3: { color: amber }, Y2: { color: teal }, Y3: { color: teal } }
  situations:
    - { title: No commit wait, dare: reverse }
    - { title: Clocks beyond their bound, dare: break-the-bound, until: invoke }
