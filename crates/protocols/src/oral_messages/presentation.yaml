colors: { attack: amber, retreat: blue }
words:
  roles: { commander: loyal, undecided: "" }
  messages: { Order: "{text}", Relay: "{text}" }
  no-timers: true
rules:
  Loyal general:
    - { id: relay, text: Tell the others what HQ told me, cites: [relay] }
    - { id: silence, text: Count a missing message as “retreat”, cites: [assume-retreat] }
    - { id: decide, text: Follow the majority of what I’m told, cites: [decide] }
    - { id: tie, text: "Follow the majority. On a tie, _", cites: [decide], knob: tie, choices: { retreat: retreat, commander: follow HQ } }
sandbox:
  clocks: Clocks end each round, and a message that hasn’t come by then counts as “retreat”.
  layout: ring
  figures: { Votes: tally }
  about: You’re headquarters, and a traitor. Give each general an order. They compare notes and follow the majority.
  situations:
    - { title: Conflicting orders, dare: outvoted, until: run }
    - { title: A traitor and a lost message, dare: split }
