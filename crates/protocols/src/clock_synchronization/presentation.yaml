cast:
  machine: { drawing: laptop, color: blue }
  time server: { drawing: clock, color: teal, name: Time server }
clocks: time-of-day
words:
  roles: { server: "", synced: "", unsynced: "" }
  messages: { ask: Time?, time: "{value}", sent at: "sent {value}" }
  cells: { started: started, finished: finished, elapsed: elapsed }
  requests: { start: starts timing, stop: stops timing, sync: asks for the time, event: checks its clock }
  no-timers: true
