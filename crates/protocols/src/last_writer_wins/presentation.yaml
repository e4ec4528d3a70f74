cast:
  replica: { drawing: database, color: slate }
clocks: analog
words:
  roles: { replica: "", client: "" }
  messages: { Replicate: "{text}", Request: "", Response: "" }
  cells: { x: "" }
  no-timers: true
