cast:
  server: { drawing: server, color: slate }
  client: { color: slate, volatile: true }
colors: { Request: slate, Response: slate, Notification: violet }
words:
  roles: { client: "", holder: "", waiting: "", connecting: "", leader: "", follower: "" }
  messages:
    { create: Create, created: "{text}", delete: Delete, list: "", watch: "", session: "", write: "Write {value}", read: Read, Response: "",
      changed: "{text} changed", PROPOSE: "{value}", ACK: Got it, COMMIT: "", Connect: "", Expired: Expired, pong: "" }
  requests: { write: "writes {value}", read: "reads {value}", lock: takes a number, unlock: leaves the line }
  no-timers: true
  reasons: [acquire, notified, watch-queue, expire, local-read]
rules:
  Client:
    - { id: join, text: Create a numbered znode under /lock, cites: [create-lock-znode] }
    - id: create
      text: Create _ znode
      cites: [create-lock-znode]
      knob: ephemeral-lock
      choices: { off: a persistent, on: an ephemeral }
    - { id: sequential, text: "Make it sequential, under /lock, and then list the znodes there", indent: true, cites: [create-lock-znode], safety: true }
    - { id: acquire, text: "If your number is the lowest, it’s your turn", cites: [acquire], safety: true }
    - id: watch
      text: To wait, watch _
      cites: [watch-queue]
      knob: watch-predecessor
      choices: { off: the holder’s znode, on: the znode just ahead }
    - { id: gone, text: "If it’s already gone, check the line again", indent: true, cites: [watch-queue] }
    - id: wake
      text: When notified, _
      cites: [notified]
      knob: on-wake
      choices: { acquire: take the lock, recheck: check the line, rewatch: check and watch again }
      safety: true
    - { id: release, text: "When you’re done, delete your znode", cites: [release] }
    - { id: lost, text: "If your session expires, you’ve lost the lock and your place in line", cites: [expire], safety: true }
    - { id: sync, text: Call sync before each read, cites: [sync], when: { sync-reads: on } }
    - id: reread
      text: Send each read to your own server, _
      cites: [local-read]
      knob: read-twice
      choices: { off: once, on: twice }
  ZooKeeper:
    - { id: expire, text: "When a session expires, delete its ephemeral znodes", cites: [expire] }
    - { id: closed, text: "Treat the expiry as a write, and refuse that session’s later requests", indent: true, cites: [expire], safety: true }
    - { id: order, text: The leader puts all writes in one order, cites: [propose], safety: true }
    - { id: log, text: "Servers save them to disk in that order before acknowledging, and apply only confirmed ones", indent: true, cites: [propose], safety: true }
    - id: commit
      text: Confirm a write once _ has it
      cites: [commit]
      knob: wait-for-all
      choices: { off: a majority, on: every server }
      safety: true
    - { id: epoch, text: "A new leader gets a majority to promise it a higher epoch, on disk, and to ignore older leaders", safety: true }
    - { id: history, text: "Before serving, it copies their newest log to a majority, who save it marked with the new epoch", indent: true, safety: true }
    - { id: newest, text: "The newest log is the one with the highest mark, and then the latest write", indent: true, safety: true }
    - { id: fifo, text: Run each client’s requests in the order sent, cites: [queue], safety: true }
    - { id: read, text: Any server answers reads from its own copy, cites: [local-read] }
    - { id: behind, text: "But it never serves a client that has seen a later write than it has applied", indent: true, when: { zxid-check: on }, safety: true }
sandbox:
  clocks: The server times each session, so a fast clock there can take the lock from a holder that is still running.
  figures: { Znodes: locks }
  requests:
    - { id: unlock, by: Ana, label: Unlock, run: unlock, when: { field: { node: Ana, path: role, is: holder } } }
  sizes: [1, 3, 5]
  resized:
    - nodes: 3
      layout: { map: { wide: [". S2 .", "S1 . S3", "Ana Bo Cleo"] } }
      cast: { S1: { name: S1, links: [Ana, S2, S3] } }
    - nodes: 5
      layout: { map: { wide: [". S4 . S5 .", "S1 S2 S3", "Ana Bo Cleo"], tall: [Ana S1 S4, "Bo S2 .", Cleo S3 S5] } }
      cast: { S1: { links: [Ana, S2, S3, S4, S5] } }
  situations:
    - { title: The holder crashes, dare: crash-the-holder, until: run until lock }
    - { title: A paused holder, dare: two-holders }
