cast:
  server: { drawing: server, color: slate, volatile: true }
colors: { StartViewChange: slate, DoViewChange: slate, StartView: slate, PrepareOk: slate }
words:
  roles: { backup: "", changing: "", primary: "", client: "", waiting: "" }
  messages: { Request: "Order {value}", Reply: Done, Prepare: "Store {value}", PrepareOk: OK, StartViewChange: "View {value}", DoViewChange: My log, StartView: New log, GetState: "", NewState: Log, Recovery: Log?, View: "" }
  cells: { view: view, log: log }
