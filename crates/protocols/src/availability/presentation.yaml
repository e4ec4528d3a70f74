cast:
  site: { drawing: laptop, color: pink, shows: [] }
  service: { shows: [] }
words:
  roles: { site: "", service: "", open: "", closed: "", works: "", saves: "", failed: down }
  messages: { Status: "", SpareRequest: "", Spare: "", PowerCut: "", Restarted: "", Fuses: "" }
  no-timers: true
rules:
  Shop:
    - { id: serial, text: It’s down if any service is down, cites: [close, open] }
  Each service:
    - { id: parallel, text: It’s up if any machine is up, cites: [fail, lose-power, add-spare] }
    - id: repair
      text: A failed machine is back in _
      cites: [repair]
      knob: time-to-repair
      choices:
        constant 60s: a minute
        constant 500s: 8.3 minutes
        constant 600s: 10 minutes
        constant 750s: 12.5 minutes
        constant 1500s: 25 minutes
        constant 3600s: an hour
  Power:
    - { id: fuse, text: A blown fuse stops every machine in its racks, cites: [blow-fuse] }
    - id: racks
      text: Stock runs in racks _
      cites: [lose-power]
      knob: racks
      choices: { AC|BE|DF: B and E, AC|AD|DF: A and D, AC|BD|DF: B and D, AC|CF|DF: C and F }
sandbox:
  clocks: Clocks only time the failures and repairs in this model, and measure the uptime.
  figures: { Services: graph }
  about: A shop needs three services, and each needs one of its two machines. Tap a fuse to blow it.
  counts: [service, services]
  sizes: [2, 3, 4]
  resized:
    - nodes: 2
      about: A shop needs all of its services, and each needs one of its two machines. Tap a fuse to blow it.
      set: { name-S3: "", racks: AC|BD }
    - nodes: 4
      about: A shop needs all of its services, and each needs one of its two machines. Tap a fuse to blow it.
      set: { name-S4: Email, racks: AC|BD|DF|CE }
      cast: { Email: { drawing: server, color: amber } }
  situations:
    - { title: A blown fuse, dare: half-down }
    - { title: A power cut during a repair, dare: bad-timing }
