cast:
  replica: { drawing: phone }
colors: { State: teal }
words:
  roles: { replica: "", unsynced: "" }
  messages: { state: "{text}", increment: Add 1, add: "Add {text}", remove: "Remove {text}", ack: "" }
  no-timers: true
