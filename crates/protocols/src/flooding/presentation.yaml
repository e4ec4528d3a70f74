words:
  roles: { peer: "" }
  messages: { Query: question, QueryHit: answer }
  no-timers: true
rules:
  To search:
    - { id: ask, text: "Ask all your neighbors, and wait for an answer", cites: [search, found] }
  On a question:
    - { id: repeat, text: "If you’ve seen it before, _", cites: [deduplicate], knob: deduplicate, choices: { on: drop it, off: treat it as new } }
    - { id: forward, text: "Pass it on, until it has gone _", cites: [forward, expire], knob: hop-limit, choices: { "1": 1 hop, other: $ hops } }
    - { id: hit, text: "If you have the song, answer along the same path", cites: [hit, return-hit] }
sandbox:
  clocks: A search is limited by hops, not by time. A clock only decides when the searcher gives up.
  about: Ana keeps searching for a song. She asks her neighbors, who ask theirs, until the question runs out of hops.
  requests:
    - { id: search, by: Ana, label: Search, run: search 5 }
  counts: [peer, peers]
  sizes: [18, 24, 30]
  situations:
    - { title: Enough hops to reach Bo, dare: find-it }
    - { title: A storm of duplicates, dare: storm }
