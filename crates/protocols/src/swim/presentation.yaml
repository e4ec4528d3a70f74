cast:
  server: { drawing: server, color: slate }
words:
  roles: { member: "", suspecting: "", confirming: "", paused: frozen }
  messages: { ping: Ping, ping and tell: "Ping: {text}", ping for me: "Ping {text} for me", answer: Ack, answer and tell: "Ack: {text}" }
  cells: { list: "" }
  no-timers: true
  reasons: [declare, suspect, confirm, probe-acked, refute, object, keep-entry, learn-suspect, learn-faulty]
rules:
  To check on a server:
    - { id: ping, text: "Ping it, and wait for its ack", cites: [ping, ack, ping-req] }
    - { id: repeat, text: "With no ack, ping it again", cites: [ping-req], when: { repeat-ping: on } }
    - id: help
      text: With no ack, ask _ to ping it
      cites: [ping-req, indirect-ping, relay-ack]
      unless: { helpers: "0" }
      knob: helpers
      choices: { "1": a helper, other: $ helpers }
    - { id: relay, text: "A helper passes the ack on, and one ack by any path is enough", cites: [relay-ack], unless: { helpers: "0" }, indent: true }
    - { id: judge, text: "With no ack at all, _", cites: [declare, suspect], knob: suspicion, choices: { off: declare it faulty, on: suspect it } }
    - { id: reuse, text: "Use the number that I have for it: only a server itself raises its number", indent: true, safety: true }
    - { id: confirm, text: "Unless it objects in time, declare it faulty", cites: [confirm], indent: true, when: { suspicion: on } }
  News:
    - id: spread
      text: Send news _
      cites: [learn-suspect, learn-faulty, learn-alive]
      knob: piggyback
      choices: { "0": to nobody, other: with every ping and ack }
    - { id: object, text: "If suspected, reply “I’m alive”", cites: [object] }
    - { id: latest, text: Believe whichever news arrives last, cites: [learn-suspect, learn-alive], when: { tie: latest } }
    - id: refute
      text: If suspected, object with _
      cites: [refute, object]
      knob: refutation
      choices: { same: my current number, own: my number + 1, rumor: the rumor’s number + 1 }
      safety: true
    - { id: stale, text: "Ignore a rumor about me whose number is below mine, so that mine never goes down", indent: true, safety: true }
    - { id: verdict, text: Object to “faulty” in the same way, indent: true }
    - { id: higher, text: Believe the news with the higher number, cites: [learn-alive, keep-entry], safety: true }
    - id: tie
      text: If the numbers are equal, believe _
      cites: [learn-suspect, keep-entry]
      knob: tie
      choices: { alive: “alive”, suspect: “suspect”, latest: the last to arrive }
      safety: true
    - { id: faulty, text: "But “faulty” wins any tie, and only a higher “alive” undoes it", safety: true }
sandbox:
  clocks: Each server times its own pings and suspicions, so a fast clock suspects healthy peers.
  sizes: [3, 4, 5, 6]
  situations:
    - { title: One broken link, dare: detour, until: run }
    - { title: A suspect returns, dare: refute, until: run until 3 }
