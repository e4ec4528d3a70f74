cast:
  replica: { drawing: database, color: slate }
  standby: { drawing: database, color: violet }
words:
  roles: { writer: "", reader: "", replica: "", standby: "" }
  messages: { update: "{text}", ack: OK, query: Get, holds: "{text}", keep: Keep }
  cells: { x: value, got: sees, version: version }
  no-timers: true
