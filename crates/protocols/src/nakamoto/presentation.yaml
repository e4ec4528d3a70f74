cast:
  miner: { shows: [power] }
  attacker: { shows: [power] }
  shop: { shows: [goods] }
words:
  roles: { miner: "", attacker: "", shop: "" }
  messages: { Payment: "", GetBlocks: "" }
  no-timers: true
  reasons: [reorganize, keep-first]
rules:
  Every block:
    - { id: link, text: Stores the hash of the block before it, cites: [redo, mine], safety: true }
    - id: work
      text: Needs a hash that starts with _
      cites: [guess, mine, withhold]
      unless: { difficulty: "0" }
      knob: difficulty
      choices: { "1": "0", "2": "00", "3": "000" }
      safety: true
    - { id: unspent, text: "Spends no coin twice, and none that its chain has already spent", cites: [mine, reject-spend], when: { check-spends: on }, safety: true }
  Honest miners:
    - { id: extend, text: "Mine on the last block of my chain, which I keep on disk", cites: [mine], safety: true }
    - { id: announce, text: Send each new block to everyone, cites: [mine, extend] }
    - { id: validate, text: "Reject a chain, however long, if any of its blocks breaks a rule", cites: [extend, reject-link, reject-work, reject-spend], safety: true }
    - { id: switch, text: "If another chain is longer, _", cites: [reorganize], knob: reorganize, choices: { on: switch to it, off: ignore it }, safety: true }
    - { id: undo, text: "Undo the abandoned payments, and mine them again if their coins are unspent", cites: [reorganize], indent: true, when: { reorganize: on }, safety: true }
    - { id: tie, text: "In a tie, keep the chain seen first", cites: [keep-first] }
  Shop:
    - { id: follow, text: Check and choose chains as the miners do, cites: [extend, reorganize], safety: true }
    - { id: ship, text: Ship after _, cites: [ship], knob: confirmations, choices: { "1": 1 confirmation, other: $ confirmations }, safety: true }
    - { id: count, text: "Count the payment’s block and those after it, in my current chain only", cites: [ship], indent: true, safety: true }
    - { id: once, text: "Record the shipment on disk, and never ship twice for one payment", cites: [ship], indent: true, safety: true }
sandbox:
  clocks: The longest chain wins, whatever the time. Here, a miner’s clock only sets how fast it finds blocks.
  figures: { Chains: lanes }
  about: Everyone follows the longest chain. Pay the shop, mine a secret chain that pays you instead, and publish it.
  counts: [miner, miners]
  sizes: [1, 2, 3]
  resized:
    - { nodes: 2, set: { name-M1: "" } }
  situations:
    - { title: A fork, dare: fork, until: heal }
    - { title: Your secret chain is ahead, dare: live-double-spend, until: invoke You publish }
