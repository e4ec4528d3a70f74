cast:
  server: { drawing: server, color: slate }
words:
  roles: { member: "", suspecting: "", confirming: "", paused: frozen }
  messages: { ping: Ping, ping and tell: "Ping: {text}", ping for me: "Ping {text} for me", answer: Ack, answer and tell: "Ack: {text}" }
  cells: { faulty: faulty, suspects: suspects }
  no-timers: true
