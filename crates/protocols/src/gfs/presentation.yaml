cast:
  master: { drawing: monitor, color: violet }
  chunkserver: { drawing: disk, color: slate, shows: [] }
words:
  roles: { client: "", waiting: "", master: "", chunkserver: "" }
  messages: { FindLocation: Where?, Locations: List, Read: Read, Data: "{text}", FindLeaseHolder: "", LeaseHolder: "", NewVersion: "", HasVersion: "", Push: "", Pushed: "", Write: Write, Apply: Write, Applied: "", Written: OK, HeartBeat: "", Report: "", Clone: Copy, Fetch: "", Copy: "{text}" }
  cells: { lists: lists, version: version }
  no-timers: true
  reasons: [clone, store-clone, order, apply, apply-unordered, fail, stale]
rules:
  Client:
    - id: locate
      text: Ask the master where a chunk is _
      cites: [locate]
      knob: cache-timeout
      choices: { 0s: every time, other: and remember it }
    - { id: read, text: Read it straight from a chunkserver, cites: [read, serve] }
    - id: write-all
      text: Write to _
      cites: [write]
      when: { primary: off }
      knob: write-in-turn
      choices: { off: every replica at once, on: one replica after another }
    - { id: write, text: "Write to the primary, which forwards it", cites: [write, order], when: { primary: on }, safety: true }
  Chunkserver:
    - id: number
      text: "As primary, number the writes, but only while your lease lasts"
      cites: [order]
      when: { primary: on }
      safety: true
    - { id: arrive, text: Apply writes as they arrive, cites: [apply-unordered], when: { primary: off } }
    - id: apply
      text: Apply writes _
      cites: [apply, apply-unordered]
      when: { primary: on }
      knob: serial-numbers
      choices: { off: as they arrive, on: in the primary’s order }
      safety: true
    - id: refuse
      text: "Refuse one that has been overtaken, or is for another version, and ignore duplicates"
      cites: [apply, fail]
      indent: true
      safety: true
    - id: acknowledge
      text: "Report success only once every replica in the lease has the write on disk"
      cites: [acknowledge]
      safety: true
    - id: check-read
      text: "Refuse a read or a copy that expects a newer version than yours"
      cites: [serve]
      when: { version-numbers: on }
      safety: true
    - id: seal
      text: "From the moment that copying starts, refuse writes to both copies until a new lease"
      cites: [seal]
      when: { seal-on-clone: on }
      safety: true
    - { id: exact, text: Serve only the exact version asked for, cites: [serve], when: { exact-version: on } }
    - { id: wipe, text: "On a restart, delete every chunk", cites: [wipe], when: { wipe-on-restart: on } }
  Master:
    - { id: copy, text: "If a server goes silent, have its chunks copied", cites: [declare-dead, clone, store-clone] }
    - id: one-primary
      text: "Pick a new primary only once the old lease has expired, even after a reboot"
      cites: [new-version, defer]
      safety: true
    - id: new-lease
      text: "If a chunk’s replicas have changed, grant a new lease before the next write"
      cites: [new-version]
      safety: true
    - { id: lease, text: "Before a write, grant the primary a lease", cites: [new-version], when: { version-numbers: off } }
    - id: version
      text: With each lease, raise the version _
      cites: [new-version]
      when: { version-numbers: on }
      knob: operation-log
      choices: { off: in memory, on: on disk }
      safety: true
    - id: announce
      text: "Send it only to up-to-date replicas, and never reuse a number"
      cites: [new-version]
      indent: true
      when: { version-numbers: on }
      safety: true
    - id: commit-version
      text: "Once they’ve all saved it, log it as current, and only then tell clients"
      cites: [record-version, grant]
      indent: true
      when: { version-numbers: on }
      safety: true
    - id: list
      text: List _
      cites: [stale, locate]
      knob: version-numbers
      choices: { off: every running replica, on: only replicas with that version }
      safety: true
sandbox:
  clocks: Clocks time the heartbeats, the primary’s lease, and how long a client remembers where a chunk is.
  layout: { map: { wide: ["Master . S1 S2", "Ana . S3 S4"], tall: ["Ana Master S1", ". . S2", "S4 S3 ."] } }
  sizes: [3, 4, 5]
  figures: { Copies: logs }
  words: { roles: { chunkserver: chunkserver } }
  situations:
    - { title: The master is down, dare: no-master, until: run 4s }
    - { title: Two of three copies are gone, dare: outrun, until: crash S3 }
    - { title: A stale replica returns, dare: outdated }
