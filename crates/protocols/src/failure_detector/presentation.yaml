cast:
  monitor: { drawing: monitor, color: violet }
  peer: { drawing: server, color: blue, shows: [] }
words:
  roles: { peer: "", trusting: "", suspecting: alarm, paused: frozen }
  messages: { Heartbeat: heartbeat }
  no-timers: true
