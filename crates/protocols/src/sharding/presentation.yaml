cast:
  directory: { shows: [] }
  server: { shows: [] }
  client: { shows: [cached] }
words:
  roles: { directory: "", server: "", client: "" }
  messages: { Lookup: Where?, Map: Map, Write: "{text}", Saved: Saved, Read: Read, Rows: "{text}", WrongServer: Not here, Load: Write, Move: "Move {first}", Copy: "Copy {first}", Installed: "Got {first}", CatchUp: "{first} changes", CaughtUp: "Got {first}", Moved: "{first} done" }
  cells: { cached: cached }
  no-timers: true
  reasons: [serve, hold, redirect, old-copy, reinstall, release]
rules:
  Client:
    - id: key
      text: Pick the shard by _
      cites: [route]
      knob: shard-key
      choices: { user: the user’s name, time: the timestamp, hash: a hash of the timestamp }
    - id: cache
      text: Fetch the map _
      cites: [look-up, cache-map]
      knob: cache-map
      choices: { on: "once, and again if turned away", off: before every request }
  Every server:
    - { id: own, text: "Serve a read or a write only if I own its shard, and it isn’t frozen", cites: [serve, hold, redirect], unless: { freeze: never }, safety: true }
    - { id: durable, text: Save each change to disk before sending any message, cites: [serve, install, release], safety: true }
    - { id: number, text: Save the move’s number in the same disk write as each install or delete, cites: [install, release], safety: true }
    - { id: old-move, text: "From then on, a message with that number or a lower one is a repeat", cites: [old-copy, release], indent: true, safety: true }
  Old owner:
    - { id: copy, text: "On Move, send a copy of the shard", cites: [send-copy] }
    - id: freeze
      text: While copying, _
      cites: [send-copy, hold]
      knob: freeze
      choices: { never: keep taking writes, memory: mark it frozen in memory, disk: mark it frozen on disk }
      safety: true
    - { id: freeze-first, text: "Freeze it before taking the copy, and keep it frozen until it’s deleted", cites: [send-copy], indent: true, when: { freeze: disk }, safety: true }
    - { id: catch-up, text: Then send the changes since the copy, cites: [catch-up], when: { catch-up: on } }
    - id: delete
      text: Delete the shard _
      cites: [release]
      knob: delete
      choices: { sent: once it’s sent, acknowledged: once it’s confirmed, timeout: if confirmed or timed out }
      safety: true
    - { id: done, text: "Then tell Map that the move is done, and turn waiting clients away", cites: [release], indent: true }
    - { id: finished, text: "Once a move is done, answer its Move with “done”, and ignore its confirmations", cites: [release], safety: true }
  New owner:
    - { id: install, text: "Install the copy, and confirm it", cites: [install], safety: true }
    - id: repeat
      text: On a repeated copy, _
      cites: [old-copy, reinstall]
      knob: old-copy
      choices: { install: install and confirm, ignore: do nothing, acknowledge: only confirm, install-if-absent: install it if I lack the shard }
      safety: true
  Map:
    - { id: one-move, text: "Run one move at a time, and give each a higher number", cites: [start-move], safety: true }
    - { id: save-move, text: Save the map and the current move to disk before sending either, cites: [start-move, publish], safety: true }
    - { id: publish, text: "Repeat Move until done, then switch owners", cites: [start-move, publish], safety: true }
    - { id: match, text: Accept “done” only with the current move’s number, cites: [publish], indent: true, safety: true }
sandbox:
  clocks: Clocks pace the load and time its deadlines and retries. The map alone decides who owns a shard.
  layout: { map: { wide: ["Ana Map S1", ". . . S2 .", "Ana . S3"], tall: ["Ana Map", "S1 S2 S3"] } }
  figures: { Shards: logs }
  about: Each server owns a range of names, and can take 10 writes per second. Move a range in Settings.
  sizes: [3, 4]
  resized:
    - nodes: 4
      layout: auto
      cast: { Ana: { links: [Map, S1, S2, S3, S4] } }
      controls:
        - { label: A–I on, run: invoke Map move A to $, values: { S1: S1, S2: S2, S3: S3, S4: S4 }, start: S1 }
        - { label: J–L on, run: invoke Map move J to $, values: { S1: S1, S2: S2, S3: S3, S4: S4 }, start: S2 }
  situations:
    - { title: A shard on the move, dare: redirect, until: run }
    - { title: A move to a crashed server, dare: stall }
