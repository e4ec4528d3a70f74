words:
  roles: { process: "", waiting: waiting, inside: writing }
  messages: { Message: "Sent at {value}", Request: "Request {value}", Ack: Ack, Release: Release }
  cells: { clock: clock, queue: requests }
  requests: { event: records an event, send: sends a message, request: asks to write }
  no-timers: true
