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
  counts: [general, generals]
  sizes: [3, 4, 5]
  resized:
    - nodes: 3
      set: { name-L3: "" }
      requests:
        - { id: ana-attack, by: HQ, label: Attack, run: tell Ana attack, when: { observe: { name: traitors.owed, is: 2 } } }
        - { id: ana-retreat, by: HQ, label: Retreat, run: tell Ana retreat, when: { observe: { name: traitors.owed, is: 2 } } }
        - { id: bo-attack, by: HQ, label: Attack, run: tell Bo attack, when: { observe: { name: traitors.owed, is: 1 } } }
        - { id: bo-retreat, by: HQ, label: Retreat, run: tell Bo retreat, when: { observe: { name: traitors.owed, is: 1 } } }
    - nodes: 5
      set: { name-L4: Dan }
      cast: { Dan: { drawing: worker } }
      requests:
        - { id: ana-attack, by: HQ, label: Attack, run: tell Ana attack, when: { observe: { name: traitors.owed, is: 4 } } }
        - { id: ana-retreat, by: HQ, label: Retreat, run: tell Ana retreat, when: { observe: { name: traitors.owed, is: 4 } } }
        - { id: bo-attack, by: HQ, label: Attack, run: tell Bo attack, when: { observe: { name: traitors.owed, is: 3 } } }
        - { id: bo-retreat, by: HQ, label: Retreat, run: tell Bo retreat, when: { observe: { name: traitors.owed, is: 3 } } }
        - { id: cleo-attack, by: HQ, label: Attack, run: tell Cleo attack, when: { observe: { name: traitors.owed, is: 2 } } }
        - { id: cleo-retreat, by: HQ, label: Retreat, run: tell Cleo retreat, when: { observe: { name: traitors.owed, is: 2 } } }
        - { id: dan-attack, by: HQ, label: Attack, run: tell Dan attack, when: { observe: { name: traitors.owed, is: 1 } } }
        - { id: dan-retreat, by: HQ, label: Retreat, run: tell Dan retreat, when: { observe: { name: traitors.owed, is: 1 } } }
  situations:
    - { title: Conflicting orders, dare: outvoted, until: run }
    - { title: A traitor and a lost message, dare: split }
