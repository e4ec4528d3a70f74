cast:
  replica: { drawing: database, color: slate }
  standby: { drawing: database, color: violet }
words:
  roles: { writer: "", reader: "", replica: "", standby: "" }
  messages: { update: "{text}", ack: OK, query: Get, holds: "{text}", keep: Keep }
  cells: { x: value, got: sees, version: version }
  no-timers: true
rules:
  Writer:
    - id: number
      text: The only writer raises its version number for each write, and saves it to disk first
      when: { writers: 1 }
      safety: true
    - { id: write, text: Send a new version to every replica, cites: [write], safety: true }
    - { id: w, text: Finish a write after _, cites: [write-done], knob: w, choices: { "1": W = 1 reply, other: W = $ replies }, safety: true }
  Reader:
    - { id: r, text: "Ask all, and wait for _", cites: [read], knob: r, choices: { "1": R = 1 reply, other: R = $ replies }, safety: true }
    - id: winner
      text: Read _
      cites: [read-done]
      safety: true
      knob: winner
      choices: { newest: the highest version, most-common: the most common reply, last: the last reply to arrive }
  Both:
    - { id: overlap, text: "Use the same N replicas, with R + W > N", when: { strict-quorum: "on" }, safety: true }
    - { id: count, text: "Count each replica once, and only its reply to this request", safety: true }
    - id: spare
      text: If a replica is silent, _
      cites: [strict-quorum, sloppy-quorum]
      knob: strict-quorum
      choices: { "on": ask it again, "off": let the spare stand in }
  Replica:
    - { id: store, text: Replace my value only with a higher version, safety: true }
    - { id: durable, text: "Confirm a write only once that version, or a higher one, is on disk", safety: true }
sandbox:
  clocks: Versions are counters, not times. Clocks only decide when a client retries.
  about: Ana’s writes wait for W replicas, and Bo’s reads wait for R. Crash some replicas, and have Bo read.
  counts: [replica, replicas]
  sizes: [3, 4, 5]
  resized:
    - { nodes: 4, set: { name-S4: D }, layout: { map: { wide: [". Ana Bo .", A B C D], tall: [Ana Bo, A B C D] } } }
    - { nodes: 5, set: { name-S5: E }, layout: { map: { wide: [". Ana Bo .", A B C D E], tall: [Ana E Bo, A B C D] } } }
  situations:
    - { title: One crash blocks writes, dare: one-crash }
    - { title: Quorums that don’t overlap, dare: old-code }
