cast:
  tracker: { hidden: true }
  seed: { shows: [""] }
  peer: { shows: [""] }
words:
  roles: { idle: "", alone: "", downloading: "", seeding: "", crashed: offline }
  messages: { Announce: "", Peers: "", Handshake: "", Bitfield: "", Have: "", Choke: "", Unchoke: "", Request: "", Cancel: "", Begin: "", Piece: "piece {text}" }
  cells: { pieces: "" }
  no-timers: true
