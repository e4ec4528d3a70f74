cast:
  workstation: { volatile: true }
  lock-server: { color: slate, name: Lock server }
  disk: { color: slate, name: Disk }
colors: { Request: slate, Revoke: slate, Release: slate, Grant: slate, ReadBlock: slate, Recover: slate, Expired: slate, empty: gray }
words:
  roles: { workstation: "", lock server: "", disk: "", unsaved changes: "", waiting: "", recovering: "" }
  messages: { Renew: "", Renewed: "", Request: Lock?, Revoke: Revoke, Release: Release, Grant: Grant, Recover: Recover, Recovered: "", Expired: Expired, ReadBlock: Read, Block: "{value}", WriteBlock: "Write {value}", Written: "", WriteLog: Log, ReadLog: "", Log: Log }
  cells: { todo/: todo/, done/: done/ }
  no-timers: true
  reasons: [run, write-back, release-dirty, expire, skip, replay]
rules:
  Laptop:
    - id: fetch
      text: Fetch a copy from the disk _
      cites: [fetch]
      knob: refetch
      choices: { off: if you have none, on: every time }
    - id: run
      text: Work on your copy, and save _
      cites: [run]
      knob: write-through
      choices: { off: later, on: right away }
    - { id: lock, text: Keep a copy only while you hold its lock, cites: [request-lock, acquire, release], when: { locks: on }, safety: true }
    - id: edit
      text: "To edit, hold the write lock of every directory involved, and raise their versions"
      cites: [run]
      when: { locks: on }
      safety: true
    - id: save
      text: Before giving up a lock, save _
      cites: [write-back]
      when: { flush: on }
      knob: write-order
      choices: { revoked: its changes, all: every change, emptied-last: "additions, then removals" }
      safety: true
    - { id: no-save, text: Give up a lock without saving, cites: [release-dirty], when: { flush: off } }
    - { id: log, text: "Before saving, log the whole change", cites: [write-log], when: { log: on }, safety: true }
    - id: confirm
      text: "Wait for the disk to confirm each write, and keep a record until its change is saved"
      cites: [write-log, write-done]
      safety: true
    - { id: lease, text: "Stop using your copies well before your lease ends, counting from when you asked for it", safety: true }
    - { id: discard, text: "After a crash or an expired lease, start over with a new lease, log and cache", safety: true }
  Lock server:
    - { id: revoke, text: "Revoke conflicting locks, then grant", cites: [revoke, grant], when: { locks: on }, safety: true }
    - id: await-release
      text: "Grant only once they’re released, and save the grant before sending it"
      cites: [grant]
      indent: true
      when: { locks: on }
      safety: true
    - id: number
      text: "Number the grants, so that both sides can ignore messages about old ones"
      cites: [grant]
      indent: true
      when: { locks: on }
      safety: true
    - id: expire
      text: When a lease expires, _
      cites: [expire, free-locks]
      knob: log
      choices: { off: free its locks, on: "have its log replayed, then unlock" }
      safety: true
  Recovery:
    - id: one-daemon
      text: "Let one laptop replay a log. If it fails too, recover it before choosing another"
      cites: [read-log]
      safety: true
    - { id: replay-all, text: Replay every record, cites: [replay], when: { version-check: off } }
    - id: replay
      text: Replay a record only if it _
      cites: [replay, skip]
      when: { version-check: on }
      knob: replay-if
      choices: { newer: is newer than the disk, different: differs from the disk, keeps-files: removes no file }
      safety: true
    - id: per-block
      text: "Compare versions for each directory separately"
      cites: [check-version]
      indent: true
      when: { version-check: on }
      safety: true
  Disk:
    - id: fence
      text: "Once recovery reads a log, reject all writes under its lease"
      cites: [read-log, reject]
      when: { fencing: on }
      safety: true
    - { id: once, text: "Apply each write only once, even if it’s resent", cites: [store], safety: true }
sandbox:
  clocks: Locks are leases, so a laptop whose clock is slower than the lock server’s can trust its cache for too long.
  figures: { Files: locks }
  about: Bo keeps reading an essay on a shared disk. Move it on Ana’s laptop, and crash the laptop halfway.
  counts: [laptop, laptops]
  sizes: [2, 3]
  resized:
    - nodes: 3
      set: { name-W3: Cleo }
      cast: { Cleo: { drawing: cleo, color: green } }
      layout: { map: { wide: [Ana Bo Cleo, ". Lock . Disk ."] } }
      before: |
        run 200ms
        invoke Ana write todo/essay=draft
        run 400ms
        workload closed 1 think 300ms clients Bo,Cleo read 100%
        run 900ms
  situations:
    - { title: A crash during a move, dare: rescue, until: run until recovery }
    - { title: The same crash without a log, dare: destroy, until: run until violated }
