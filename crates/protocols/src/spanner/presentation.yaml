cast:
  replica: { drawing: database, color: slate }
  Master: { hidden: true }
clocks: analog
colors: { Outcome: gray, Read: gray, nothing: gray }
words:
  roles: { leader: "", client: "", waiting: "" }
  messages: { Commit: "{value}", Committed: OK, Read: read, Value: "{value}" }
  cells: { result: gets, data: "", ε: "±" }
