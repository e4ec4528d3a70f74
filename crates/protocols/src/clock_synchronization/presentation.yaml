cast:
  machine: { drawing: laptop, color: blue }
  time server: { drawing: clock, color: teal, name: Time server }
clocks: time-of-day
words:
  roles: { server: "", synced: "", unsynced: "" }
  messages: { ask: Time?, time: "{value}", sent at: "sent {value}" }
  cells: { elapsed: elapsed }
  requests: { start: starts timing, stop: stops timing, sync: asks for the time, event: checks its clock }
  no-timers: true
rules:
  Time server:
    - { id: reply, text: "When asked, reply with my time", cites: [respond] }
  Laptop:
    - { id: ask, text: "Ask for the time, and measure the round trip", cites: [request] }
    - { id: match, text: "Accept only the reply to my latest request, and only once", indent: true, safety: true }
    - { id: half, text: Add half the round trip to the server’s time, cites: [bound-by-round-trip, cristian] }
    - id: correct
      text: Move my clock to that time _
      cites: [bound-by-round-trip, cristian]
      knob: correction
      choices: { step: in one jump, slew: gradually }
    - { id: bound, text: Allow for an error of half the round trip, cites: [bound-by-round-trip, cristian], safety: true }
    - { id: drift, text: "Widen that error by the most that my clock can have drifted since I asked", indent: true, safety: true }
  Stopwatch:
    - id: measure
      text: Subtract two readings of _
      cites: [start, stop]
      knob: monotonic-stopwatch
      choices: { off: the wall clock, on: a counter that is never set }
    - { id: clamp, text: "If the result is negative, report zero", cites: [stop], when: { clamp-elapsed: on }, indent: true }
sandbox:
  clocks: "The time of day is what gets synchronized: the laptop copies the server’s clock, whether it’s right or wrong."
  figures: { Round trips: lanes }
  about: The laptop keeps asking for the time. Skew either clock, and wait for the next answer.
  requests:
    - { id: sync, by: Laptop, label: Sync, run: sync }
  counts: [machine, machines]
  sizes: [2, 3, 4]
  resized:
    - { nodes: 3, set: { name-C2: PC }, cast: { PC: { color: pink } }, layout: { tiers: [[Laptop, PC], [Server]] } }
    - { nodes: 4, set: { name-C3: Mac }, cast: { Mac: { color: amber } }, layout: { map: { wide: [Laptop PC Mac, ". Server ."] } } }
  situations:
    - { title: Unequal delays, dare: fool-it }
    - { title: A late answer, dare: backward }
