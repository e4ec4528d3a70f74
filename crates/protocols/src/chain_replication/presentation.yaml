cast:
  server: { drawing: database, color: slate }
  master: { hidden: true }
words:
  roles: { client: "", waiting: "", master: "" }
  messages:
    write: "{value}"
    Update: "{value}"
    read: Read
    answer: "{value}"
    saved: Saved
    the tail has: Ack
    which version?: Which one?
    up to: "v{text}"
    Ping: ""
    Pong: ""
    Chain: ""
  cells: { clean: clean, dirty: dirty, told: got }
  no-timers: true
