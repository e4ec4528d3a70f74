cast:
  monitor: { drawing: monitor, color: violet }
  server: { drawing: server, color: slate }
words:
  roles: { monitor: "", server: running, client: "", waiting: waiting }
  messages: { Ping: Up?, Pong: I’m up, Write: Write, Written: OK }
  cells: { sees: "" }
  no-timers: true
