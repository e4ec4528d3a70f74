cast:
  server: { drawing: server, color: slate }
  client: { color: slate, volatile: true }
colors: { Request: slate, Response: slate, Notification: violet }
words:
  roles: { client: "", holder: "", waiting: "", connecting: "", leader: "", follower: "", paused: frozen }
  messages:
    { create: Create, created: "{text}", delete: Delete, list: "", watch: "", session: "", write: "Write {value}", read: Read, Response: "",
      changed: "{text} changed", PROPOSE: "{value}", ACK: Got it, COMMIT: "", Connect: "", Expired: Expired, pong: "" }
  requests: { write: "writes {value}", read: "reads {value}", lock: takes a number, unlock: leaves the line }
  no-timers: true
