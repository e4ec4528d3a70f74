cast:
  miner: { shows: [power] }
  attacker: { shows: [power] }
  shop: { shows: [goods] }
words:
  roles: { miner: "", attacker: "", shop: "" }
  messages: { Payment: "", GetBlocks: "" }
  no-timers: true
