cast:
  reader: { drawing: server, color: blue, shows: [] }
  cache: { drawing: cache, color: violet }
  database: { drawing: database, color: teal }
words:
  roles: { reader: "", cache: "", database: "" }
  messages: { Row: "{value}", Hit: "{value}", Set: "Set {text}" }
  cells: { value: value, lease: lease }
  reasons: [hit, wait, set, lease, invalidate]
rules:
  App server:
    - { id: get, text: Ask the cache for the score, cites: [get] }
    - { id: fill, text: "On a miss, read the database and send a Set", cites: [fetch, fill] }
    - { id: carry, text: "The Set carries the lease from that miss, issued before the read", cites: [fill], indent: true, when: { leases: on }, safety: true }
  Database:
    - id: write
      text: On a goal, _
      cites: [write, invalidate-early, store]
      knob: invalidation
      choices:
        delete: save, then send a Delete
        delete-twice: save, then send two Deletes
        delete-first: send a Delete, then save
        update: save, then send the new score
      safety: true
    - { id: durable, text: Answer reads only with a score that’s already on disk, cites: [read], safety: true }
    - { id: replay, text: "After a restart, send the last Delete again", cites: [replay], safety: true }
  Cache:
    - { id: grant, text: "Answer a miss with a lease, and never reuse a voided one", cites: [miss], when: { leases: on }, safety: true }
    - { id: wait, text: "While a Set is due, make other misses wait", cites: [wait], when: { coalesce: on } }
    - { id: stop-waiting, text: "They start over once a Set is stored, or after 10 seconds", cites: [stop-waiting], indent: true, when: { coalesce: on } }
    - id: delete
      text: On a Delete, _
      cites: [invalidate]
      knob: leases
      choices: { off: drop the score, on: drop the score and void all leases }
      safety: true
    - id: set
      text: Store _
      cites: [set, lease]
      knob: leases
      choices: { off: every Set, on: a Set only if its lease is valid }
      safety: true
    - { id: atomic, text: Check and store in one atomic step, cites: [set], indent: true, when: { leases: on }, safety: true }
    - id: release
      text: If a Set is rejected, waiting reads _
      cites: [release]
      when: { coalesce: on }
      knob: on-reject
      choices: { share: get its score, restart: start over, wait: wait for the next Set }
      safety: true
sandbox:
  clocks: Cached values don’t expire here, so no clock will ever remove a stale one.
  layout: { map: { wide: ["App Cache .", "App Database"], tall: ["App Cache", "App Database"] } }
  figures: { Copies: logs }
  about: The app reads a score from the cache, and refills it after a miss. Change the score, and drop the Delete.
  cast: { cache: { shows: [score] }, database: { shows: [score] } }
  counts: [app, apps]
  sizes: [1, 2]
  resized:
    - nodes: 2
      set: { name-S2: Web }
      cast: { Web: { name: Web, color: pink } }
      layout: { map: { wide: ["App Cache Web", "App Database Web"], tall: ["App Web", "Cache Database"] } }
      before: |
        invoke Database write 1–0
        run 1s
        workload closed 1 think 1500ms timeout 12s clients App,Web read 100%
        run until cache.value = 1–0
  situations:
    - { title: A stale score in the cache, dare: poison }
    - { title: A lost Delete, dare: beat-the-leases, until: run 3s }
