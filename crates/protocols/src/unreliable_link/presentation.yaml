words:
  roles: { sender: "", receiver: "", awaiting ack: no ack yet, sees a gap: sees a gap }
  messages: { Message: "{text}", Ack: "Ack {text}" }
  cells: { sent: sent, inbox: inbox }
  no-timers: true
