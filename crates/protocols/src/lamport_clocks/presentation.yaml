words:
  roles: { process: "", waiting: waiting, inside: writing }
  messages: { Message: "Sent at {value}", Request: "Request {value}", Ack: Ack, Release: Release }
  cells: { clock: clock, queue: requests }
  requests: { event: records an event, send: sends a message, request: asks to write }
  no-timers: true
rules:
  Each machine:
    - { id: tick, text: "On an event, add 1 to my clock", cites: [tick], safety: true }
    - { id: twos, text: The bank adds 2 instead, cites: [tick, ignore-timestamp], when: { tick-q: 2 }, indent: true }
    - id: send
      text: Stamp a message with my clock _
      cites: [send]
      knob: tick-on-send
      choices: { on: after adding 1, off: as it is }
      safety: true
    - { id: count, text: Count an arrival like any other event, cites: [ignore-timestamp], when: { receive-rule: off } }
    - id: jump
      text: On arrival, go 1 past _
      cites: [receive-rule]
      when: { receive-rule: on }
      knob: jump
      choices: { past-both: the higher of my clock and its stamp, overwrite: its stamp }
    - id: formula
      text: On arrival, use the higher of _
      cites: [receive-rule]
      knob: jump
      choices:
        past-own: my clock + 1 and its stamp
        past-both: my clock + 1 and its stamp + 1
        past-message: my clock and its stamp + 1
    - id: tie
      text: List equal stamps with _ first
      cites: [tick, send]
      knob: ties
      choices: { id: the shop’s event, own-first: my own event }
  To share the file:
    - { id: request, text: Send a request with my timestamp, cites: [request] }
    - { id: ack, text: "Remember each request, and acknowledge it", cites: [acknowledge] }
    - { id: enter, text: "Write if mine is lowest, and I’ve received a higher stamp", cites: [enter] }
    - id: order
      text: Handle messages _
      cites: [receive-rule, ordered-channels]
      knob: ordered-channels
      choices: { on: in the order sent, off: as they arrive }
sandbox:
  clocks: "Clocks are used for nothing: Lamport clocks count events, so the time of day and its rate make no difference."
  figures: { Events: events }
  about: A shop and a bank count their events. Each message carries its sender’s count, and the receiver jumps past it.
  counts: [process, processes]
  sizes: [2, 3, 4]
  resized:
    - nodes: 3
      about: Each machine counts its events. A message carries its sender’s count, and the receiver jumps past it.
      set: { name-R: Depot }
      layout: ring
      cast: { Depot: { drawing: database, color: teal } }
    - { nodes: 4, set: { name-S: Courier }, cast: { Courier: { drawing: phone, color: amber } } }
  situations:
    - { title: One counter is far ahead, dare: jump, until: run until }
    - { title: An effect before its cause, dare: before-its-cause }
