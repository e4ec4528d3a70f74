cast:
  process: { drawing: server, color: slate }
words:
  roles: { reporting: "", proposing: "" }
  messages: { report: Report, propose: Propose, decided: "Decided {value}" }
  cells: { x: favors }
