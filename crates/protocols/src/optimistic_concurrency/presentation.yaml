cast:
  coordinator: { color: slate }
  primary: { color: slate }
words:
  roles: { primary: "", idle: "", reading: "", preparing: "", validating: "", committing: "" }
  messages: { Read: Read, Acquire: Lock?, Value: "", Lock: "Write {value}", Prepare: "Write {value}", LockReply: "", Prepared: "", Validate: Check, Header: "{value}", CommitPrimary: "", Abort: "", Ack: "" }
  cells: { reads: read, data: "", locks: lock }
  no-timers: true
  reasons: [check-writes, block, stale-read, check-locks, await-unlock, commit-primary]
rules:
  Transaction:
    - { id: attempt, text: "Log a new number for each attempt, and ignore replies to other attempts", safety: true }
    - id: read
      text: Read _
      cites: [read, acquire]
      knob: mode
      choices: { locking: only after taking a lock, other: without taking a lock }
    - { id: buffer, text: "Note each row’s version, and keep your writes private", cites: [read], indent: true, safety: true }
    - { id: reread, text: "Read again, and start over if it changed", cites: [validate], when: { reread-writes: on } }
    - { id: write, text: Send the new value, cites: [lock, prepare] }
    - id: lock
      text: Lock what you write _
      cites: [lock]
      knob: lock-first
      choices: { on: before the check, off: after the check }
      safety: true
    - id: all-locks
      text: "Wait until every lock is granted, and abort if one is refused"
      cites: [lock, lock-failed]
      indent: true
      safety: true
    - id: validate
      text: Check the rows that you _
      cites: [validate]
      knob: validate-reads
      choices: { off: write, on: read or write }
      safety: true
    - { id: changed, text: "If a version has changed, abort", cites: [stale-read], indent: true, safety: true }
    - id: locked-by-other
      text: "If another transaction has locked one, abort"
      cites: [check-locks]
      indent: true
      when: { check-locks: on }
      safety: true
    - id: commit
      text: "Otherwise send Commit, and report success once a server confirms it"
      cites: [commit-primary, committed]
      safety: true
    - id: locked
      text: If a row you read is locked, _
      cites: [check-locks, await-unlock]
      indent: true
      knob: check-locks
      choices: { off: go ahead, wait: wait for it, on: abort }
    - { id: retry, text: "After an abort, start over", cites: [back-off] }
    - id: recover
      text: "After a crash, have every server reject your old messages. Commit if any has committed, or else abort"
      safety: true
  Database:
    - id: grant
      text: "Lock a row only if it’s unlocked and still at the version read, in one atomic step"
      cites: [locked, check-writes]
      when: { check-writes: on }
      safety: true
    - { id: apply, text: "On Commit, store the value, raise the version and unlock, in one atomic step", cites: [install], safety: true }
    - { id: release, text: "On Abort, discard the write and unlock. A lock never just times out", cites: [unlock], safety: true }
    - { id: persist, text: "Save locks, pending writes and outcomes before replying", safety: true }
    - { id: once, text: "Never act twice on a request, or on one from an earlier attempt", safety: true }
    - id: accept
      text: Accept _
      cites: [locked, check-writes, log]
      knob: check-writes
      choices: { off: every write, on: a write only if the version is unchanged }
    - id: install
      text: Store the new value _
      cites: [install]
      knob: check-writes
      choices: { off: over the old one, on: and raise the version }
sandbox:
  clocks: Versions are counters, not times. Clocks only decide when a client retries.
  figures: { Accounts: locks }
  about: Bo keeps depositing. A deposit starts over if the account is locked or has changed. Deposit for Ana too.
  counts: [client, clients]
  sizes: [2, 3]
  size-knob: coordinators
  resized:
    - nodes: 3
      set: { name-C3: Cleo }
      cast: { Cleo: { drawing: cleo, color: green } }
      layout: { map: { wide: [Ana Bo Cleo, ". P1 ."] } }
      requests:
        - { id: deposit, by: Ana, label: Add $10, run: deposit 10 x }
        - { id: cleo-deposit, by: Cleo, label: Add $10, run: deposit 10 x }
  situations:
    - { title: A conflict, dare: conflict, until: run 40ms }
    - { title: A lost update, dare: lost-update }
