words:
  roles: { process: "", recording: "", recorded: "" }
  messages: { Pay: "€{text}", Save: Record, Marker: Marker }
  cells: { balance: "" }
  requests: { pay: "sends €{value}", snapshot: records its balance }
  no-timers: true
rules:
  Each branch:
    - { id: record, text: "When first asked, record my balance", cites: [initiate, markers, save-all, save], safety: true }
    - { id: trigger, text: A snapshot’s first marker counts as being asked, when: { markers: on }, indent: true, safety: true }
    - { id: tell, text: Send “Record” separately from payments, cites: [save-all], when: { markers: off } }
    - id: marker
      text: After recording, send a marker _
      cites: [initiate, markers]
      when: { markers: on }
      knob: send-markers
      choices: { at-once: right away, piggybacked: behind my next payment, initiator-only: only if I started }
      safety: true
    - { id: every, text: "Send it on every outgoing channel, before any further payment", when: { markers: on }, indent: true, safety: true }
    - id: listen
      text: Count arriving money as in flight _
      cites: [record-payment]
      when: { markers: on }
      knob: keep-recording
      choices: { off: until a marker comes, on: from then on }
      safety: true
    - { id: channel, text: "Count on each incoming channel, from when I record until that channel’s marker", when: { markers: on }, indent: true, safety: true }
    - { id: empty, text: "If a marker made me record, its channel has nothing in flight", when: { markers: on }, indent: true, safety: true }
    - id: again
      text: If a marker comes later, _
      cites: [complete, close-channel]
      when: { markers: on }
      knob: record-again
      choices: { off: keep the old record, on: record my current balance }
      safety: true
    - { id: done, text: My part is complete only once every incoming channel has brought a marker, when: { markers: on }, safety: true }
    - { id: number, text: "Put the snapshot’s number on its markers, and keep a separate record for each number", when: { markers: on }, safety: true }
  The link that carries the money:
    - id: order
      text: Deliver messages _
      cites: [receive, ordered-channels]
      when: { urgent-markers: off }
      knob: ordered-channels
      choices: { on: in the order sent, off: in any order }
      safety: true
    - { id: once, text: Deliver every payment and marker exactly once, when: { ordered-channels: on }, safety: true }
    - { id: urgent, text: Keep payments in order but let markers pass, cites: [markers, receive, ordered-channels], when: { urgent-markers: on } }
sandbox:
  clocks: A snapshot needs no clock, because markers say when to record. Clocks only pace the payments here.
  figures: { Events: events }
  about: Two branches share €200 and keep paying each other. Take a snapshot while money is in flight.
  counts: [process, processes]
  sizes: [2, 3]
  resized:
    - nodes: 3
      about: Three branches share €300 and keep paying each other. Take a snapshot while money is in flight.
      set: { name-C: Oslo }
      layout: { map: { wide: [". Oslo .", "Paris . Rome"] } }
      cast: { Oslo: { drawing: bank, color: pink } }
  situations:
    - { title: Money in flight, dare: sixty-in-flight, until: run 2s }
    - { title: A snapshot without markers, dare: vanish-live }
