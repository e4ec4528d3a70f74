cast:
  service: { drawing: lock, color: violet, name: Lock service, shows: [holder, lease] }
  storage: { drawing: disk, color: slate }
  client: { drawing: worker, volatile: true }
colors: { Acquire: violet, Granted: violet, Renew: violet }
words:
  roles: { service: "", storage: "", client: "", holder: "", waiting: waiting }
  messages: { ask for lock: "Lock?", grant lock: "Token {value}", renew: Renew, renewed: "", write: "{text}", written: "", rejected: Rejected, release: Release }
  cells: { holder: holder, lease: lease, token: token, highest: highest, value: value }
  requests: { lock: asks for the lock, write: "writes {value}" }
  no-timers: true
  reasons: [grant, lock-held, expire, fencing, accept-write, unfenced]
rules:
  Lock service:
    - { id: grant, text: "If the lock is free, grant it for a limited time", cites: [grant, lock-held], safety: true }
    - id: token
      text: Take each token from _
      cites: [grant]
      knob: tokens
      choices: { expiry-time: the lease’s expiry time, volatile-counter: a counter in memory, counter: a counter on disk }
      safety: true
    - { id: save, text: "Raise the counter, and save it with the grant, before replying", indent: true, cites: [grant], when: { tokens: counter }, safety: true }
    - { id: expire, text: "When the time is up, take it back", cites: [expire] }
    - { id: current, text: "Renew or release the lock only for the current token", safety: true }
    - { id: restart, text: "After a restart, give the saved holder a full lease before granting another", safety: true }
  Worker:
    - { id: renew, text: Keep renewing the lock while you need it, cites: [request-renewal] }
    - { id: stop, text: Stop when your own timer runs out, cites: [lease-expired] }
    - { id: timer, text: "Time your lease from when you asked for it or its renewal, on a monotonic clock", safety: true }
    - id: write
      text: _, send the write and token
      cites: [write]
      knob: renew-first
      choices: { off: If your lease is valid, on: After renewing your lease }
      safety: true
    - { id: sequence, text: "Number your writes, and send one at a time", indent: true, cites: [write], safety: true }
  Storage:
    - id: reject
      text: Reject a token that _
      cites: [fencing]
      when: { fencing: on }
      knob: reject
      choices: { lower: is below the highest, not-higher: isn’t above the highest, different: differs from the highest, expired: has expired }
      safety: true
    - { id: duplicate, text: "Under the same token, skip a write numbered no higher than the last one stored", safety: true }
    - id: store
      text: Store _
      cites: [accept-write, unfenced]
      knob: fencing
      choices: { off: every write, on: a write whose token passes }
    - id: highest
      text: Keep the highest token _
      cites: [accept-write]
      when: { fencing: on }
      unless: { reject: expired }
      knob: persist-highest
      choices: { off: in memory, on: on disk }
      safety: true
    - { id: atomic, text: "Check the token and number, and save both with the write in one atomic step, before replying", cites: [accept-write], when: { fencing: on }, safety: true }
sandbox:
  clocks: The lock service and the holder each time the lease. If the service’s clock is faster, two workers can hold the lock.
  figures: { Lease: locks }
  title: Taking turns
  about: Two workers take turns under a five-second lease. Speed up the lock’s clock, or pause the holder.
  set: { retry: 700ms, latency: constant 300ms }
  per-second: 700ms
  before: |
    invoke A lock
    run 1100ms
    invoke A write notes
    run 1100ms
    workload closed 1 think 800ms timeout 3600s lock 50% write=draft,edits,final 50%
  requests:
    - { id: save-a, by: A, label: Save, run: write $, values: [draft, edits, final], when: { all: [{ field: { node: A, path: role, is: holder } }, { not: { operation: { process: A, result: open } } }] } }
    - { id: save-b, by: B, label: Save, run: write $, values: [draft, edits, final], when: { all: [{ field: { node: B, path: role, is: holder } }, { not: { operation: { process: B, result: open } } }] } }
  words: { roles: { holder: holder }, messages: { written: OK } }
  counts: [worker, workers]
  sizes: [2, 3]
  size-knob: clients
  resized:
    - nodes: 3
      about: The workers take turns under a five-second lease. Speed up the lock’s clock, or pause the holder.
      set: { name-C3: C }
      cast: { C: { color: green } }
      layout: { map: { wide: [A B C, ". Lock . Storage ."] } }
      requests:
        - { id: save-a, by: A, label: Save, run: write $, values: [draft, edits, final], when: { all: [{ field: { node: A, path: role, is: holder } }, { not: { operation: { process: A, result: open } } }] } }
        - { id: save-b, by: B, label: Save, run: write $, values: [draft, edits, final], when: { all: [{ field: { node: B, path: role, is: holder } }, { not: { operation: { process: B, result: open } } }] } }
        - { id: save-c, by: C, label: Save, run: write $, values: [draft, edits, final], when: { all: [{ field: { node: C, path: role, is: holder } }, { not: { operation: { process: C, result: open } } }] } }
  situations:
    - title: A paused holder
      about: A’s lease ran out while it was paused, and it doesn’t know. Resume it.
      dare: two-holders
    - title: A fast lock service
      about: The lock’s clock runs twice as fast, so it ends each lease before its holder does.
      then: [drift Lock +1000000ppm, run until 2 holder]
    - title: A late write without fencing
      about: A’s old write is stuck in the network, and storage doesn’t check tokens. Tap it, and deliver it.
      dare: overwrite
      until: deliver
