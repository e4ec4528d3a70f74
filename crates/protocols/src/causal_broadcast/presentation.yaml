words:
  roles: { process: "" }
  messages: { Post: "{value}" }
  cells: { heard: "", held back: held back }
  no-timers: true
rules:
  Each phone:
    - { id: send, text: Send each message to everyone, cites: [broadcast] }
    - { id: attach, text: Attach how many I’ve seen from each person, cites: [broadcast], when: { delivery: causal }, indent: true }
    - id: show
      text: Show a message _
      cites: [deliver-causal, deliver-unordered, deliver-fifo, deliver-counted]
      knob: delivery
      choices: { causal: after all that its sender had seen, fifo: after its sender’s earlier ones, counted: after as many as its sender had seen, none: as soon as it arrives }
sandbox:
  clocks: "Clocks are used for nothing: each message counts what its sender had seen, so the time makes no difference."
  about: A phone holds back a message until it has shown everything that its sender had seen. Drop one of Cleo’s questions.
  counts: [process, processes]
  sizes: [3, 4]
  resized:
    - nodes: 4
      set: { name-Dave: Dan }
      layout: { map: { wide: [". Bo .", "Cleo . Ana", ". Dan ."] } }
      cast: { Dan: { color: teal, shows: [] } }
  situations:
    - { title: A delayed question, dare: pile-up }
    - { title: An answer before its question, dare: answer-first }
