cast:
  tracker: { hidden: true }
  seed: { shows: [] }
  peer: { shows: [] }
words:
  roles: { idle: "", alone: "", downloading: "", seeding: "", crashed: offline }
  messages: { Announce: "", Peers: "", Handshake: "", Bitfield: "", Have: "", Choke: "", Unchoke: "", Request: "", Cancel: "", Begin: "", Piece: "piece {text}" }
  no-timers: true
  reasons: [verify, discard-file]
rules:
  Downloading:
    - { id: hashes, text: "Start with the studio’s list of hashes, one for each piece", when: { verify-hashes: on }, safety: true }
    - { id: source, text: Get each piece from _, cites: [store], knob: peer-to-peer, choices: { off: the server, on: anyone who has it } }
    - { id: rarest, text: Ask for the rarest piece first, cites: [rarest-first], when: { piece-selection: rarest-first } }
    - id: check
      text: Check _
      cites: [verify, discard-file, store]
      knob: verify-hashes
      choices:
        off: nothing
        sender: each piece against its sender’s hash
        file: the whole file against the studio’s hash
        on: each piece against the studio’s hash
      safety: true
    - { id: store, text: "Store, announce and upload a piece only after it passes", cites: [store], indent: true, when: { verify-hashes: on }, safety: true }
    - { id: ban, text: "If it fails, discard it, ban its sender and ask someone else", cites: [verify], indent: true, when: { verify-hashes: on }, safety: true }
  Uploading:
    - { id: upload, text: Send one piece at a time, cites: [upload] }
    - { id: repay, text: Serve the peers that upload to me, cites: [tit-for-tat], when: { tit-for-tat: on } }
    - { id: slots, text: "Pick only the fastest few, and choose again at regular intervals", cites: [tit-for-tat], indent: true, when: { tit-for-tat: on } }
    - { id: gift, text: Serve one random peer for free, cites: [optimistic-unchoke], when: { optimistic-unchoke: on } }
    - { id: seed, text: "Once I have every piece, serve anyone", cites: [unchoke] }
sandbox:
  clocks: Clocks pace the announcements, the uploads and each choice of whom to serve. The time of day doesn’t matter.
  figures: { Pieces: logs }
  about: Peers download a file’s four pieces from the seed and from each other. Can they finish without the seed?
  words: { messages: { Begin: "", Bitfield: "", Cancel: "", Handshake: "", Have: "" } }
  counts: [peer, peers]
  sizes: [3, 4, 5]
  situations:
    - { title: The seed goes offline, dare: no-seed, until: run until peers }
    - { title: A free rider, dare: free-ride, until: run }
