words:
  roles: { member: "", outside: "", joining: "" }
  messages: { find: "{text}?", join: "", Found: "", Successors: "", Ping: "", Pong: "" }
  no-timers: true
