cast:
  process: { drawing: server, color: slate }
words:
  roles: { reporting: "", proposing: "" }
  messages: { report: "{text}", propose: "Propose {first}", decided: "Decided {value}" }
  cells: { votes: "" }
  reasons: [keep-estimate, flip-coin, adopt-proposal]
rules:
  In each round:
    - { id: vote, text: "Vote, and wait to hear from a majority", cites: [report, propose, propose-nothing] }
    - { id: propose, text: "If those votes match, propose that value", cites: [propose] }
    - { id: decide, text: "If a majority proposes it, decide", cites: [decide, learn] }
    - { id: adopt, text: "If fewer do, vote for it next", cites: [adopt-proposal] }
    - id: tie
      text: After a tie, _
      cites: [keep-estimate, flip-coin]
      knob: coin
      choices: { none: vote the same way again, random: flip a coin }
sandbox:
  clocks: "Clocks are used for nothing: Ben-Or has no timeouts, and a round ends when enough messages have arrived."
  about: Three servers must agree on 0 or 1, but every round ties. Break the tie with a pause, or with a coin in Settings.
  counts: [process, processes]
  sizes: [3, 4, 5]
  resized:
    - nodes: 4
      about: The servers must agree on 0 or 1. If their rounds keep tying, give them a coin in Settings.
  situations:
    - { title: Flipping coins, dare: coin, until: run }
    - { title: One server is paused, dare: without-s1, until: run until }
