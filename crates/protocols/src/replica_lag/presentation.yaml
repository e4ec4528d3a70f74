cast:
  replica: { drawing: database, color: slate }
colors: { nothing: gray }
words:
  roles: { client: "", waiting: "", replica: "" }
  messages:
    write: "{value}"
    read: Read
    saved: Saved
    answer: "{text}"
    replicate: "{value}"
    ack: ""
    promote: Take over
    catch up: ""
    snapshot: Log
    primary is: ""
  cells: { log: log, result: sees }
  no-timers: true
rules:
  Primary:
    - { id: copy, text: "Log each write, and send copies", cites: [commit-async, commit-sync, ship], safety: true }
    - { id: retry, text: "A retry has the same unique ID, and keeps its slot", indent: true, safety: true }
    - id: confirm
      text: Say “Saved” _
      cites: [commit-async, replicated]
      knob: synchronous
      choices: { "0": at once, "1": once a replica has it, other: once $ replicas have it }
  Replica:
    - { id: in-order, text: "Apply copies in slot order, with no gaps or repeats", safety: true }
    - id: behind
      text: If this replica is behind, _
      cites: [read-behind, wait, redirect]
      safety: true
      knob: behind
      choices: { answer: answer anyway, wait: wait for the copy, redirect: ask the primary }
    - { id: promote, text: "If I’m promoted, my log replaces the others", cites: [promote] }
  App:
    - id: route
      text: Read from _
      cites: [route-read]
      knob: routing
      choices: { any: any replica, sticky: the same replica every time, after-write: the primary for 2 s after a write }
    - id: token
      text: The token is the highest slot the user _
      cites: [raise-token]
      safety: true
      knob: token
      choices: { writes: wrote, reads: read, both: wrote or read }
    - id: send-token
      text: Send it with each read. A replica is behind if its log hasn’t reached that slot
      indent: true
      unless: { behind: answer }
      safety: true
  Every server:
    - { id: durable, text: Save the log to disk before sending anything that depends on it, safety: true }
    - id: epoch
      text: Number each promotion. Save and follow the highest, and ignore older primaries
      cites: [promote]
      safety: true
    - { id: lossy, text: "A failover loses whatever the new primary lacks, even if a token covers it", cites: [promote] }
sandbox:
  clocks: Clocks time the lag and the timeouts. Writes are ordered by their place in the log, not by the time.
  counts: [replica, replicas]
  sizes: [3, 4, 5]
  figures: { Logs: logs }
  about: Ana keeps posting photos to Oslo, and the replicas catch up three seconds later. Read from each.
  situations:
    - { title: A read goes back in time, dare: go-back-in-time }
    - { title: Failover to a stale replica, dare: lose-three }
    - { title: A synchronous replica is down, dare: block-the-primary }
