cast:
  replica: { drawing: database, color: slate }
words:
  roles: { writer: "", reader: "", replica: "" }
  messages: { update: "Store {text}", ack: Ack, query: Read, holds: "{text}" }
  cells: { x: value, got: got }
  no-timers: true
