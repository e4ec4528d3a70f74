cast:
  proposer: { drawing: laptop, name: "Proposer {n}", shows: [] }
  acceptor: { drawing: server, color: slate, name: "Acceptor {n}", shows: [vote] }
colors: { Prepare: slate, Promise: slate }
words:
  roles: { acceptor: "", idle: "", preparing: "", proposing: "", preempted: "" }
  messages: { Promise: "{detail}" }
  cells: { ballot: ballot, promised: promised, accepted: vote }
  requests: { propose: "wants {value}" }
  no-timers: true
