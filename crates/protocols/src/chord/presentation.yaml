words:
  roles: { member: "", outside: "", joining: "" }
  messages: { find: "{text}?", join: "", Found: "", Successors: "", Ping: "", Pong: "" }
  no-timers: true
rules:
  On a lookup:
    - { id: owner, text: "If the key is on my successor’s arc, go there", cites: [to-owner, answer], safety: true }
    - { id: arc, text: "That arc runs clockwise from just after me, up to and including my successor", cites: [to-owner], indent: true, safety: true }
    - id: forward
      text: Otherwise, ask _
      cites: [forward, use-finger]
      knob: fingers
      choices: { off: my successor, on: my longest finger before the key }
      safety: true
    - { id: no-finger, text: "If there’s no such finger, ask my successor", cites: [forward], indent: true, when: { fingers: on } }
    - { id: reroute, text: "If that node is silent, try another", cites: [reroute], indent: true, when: { reroute: on } }
  To join:
    - { id: join, text: Look up my successor, cites: [join, joined], safety: true }
    - { id: join-list, text: "Get the next few nodes too, as my successor list", cites: [joined], indent: true, safety: true }
    - { id: join-first, text: "Answer nobody until then, and join again after a restart", cites: [join], indent: true, safety: true }
  To stabilize:
    - { id: ask, text: Ask my successor who’s before it, cites: [stabilize, report] }
    - { id: fail-over, text: "If my successor is silent, move on to the next node on my list, if there is one", cites: [fail-over], safety: true }
    - { id: stale-reply, text: Ignore a reply from a node that’s no longer my successor, safety: true }
    - { id: adopt, text: "If that node is closer, make it my successor", cites: [adopt-successor], safety: true }
    - { id: between, text: "It must lie between us, and not be the node that just timed out", cites: [adopt-successor], indent: true, safety: true }
    - { id: copy-list, text: "Fill the rest of my list with the node that replied, and then its list", cites: [adopt-successor, keep-successor], safety: true }
    - { id: notify, text: Tell my successor that I’m before it, cites: [keep-successor, adopt-predecessor] }
    - { id: fix-fingers, text: "Refresh my fingers: look up the keys 1, 2, 4, 8… positions ahead", cites: [fix-fingers] }
  When a node says that it’s before me:
    - { id: predecessor, text: "Make it my predecessor if I have none, or if it’s between that one and me", cites: [adopt-predecessor], safety: true }
    - { id: check-predecessor, text: "If it’s farther back, ping my predecessor, and forget that one if it’s silent", cites: [keep-predecessor, drop-predecessor] }
sandbox:
  clocks: Clocks pace the ring’s repairs and time each reply, so a fast one takes live neighbors for dead.
  about: A key belongs to the next node clockwise, and lookups hop there along shortcuts. Crash some nodes, or restart N26.
  situations:
    - { title: A lookup without fingers, dare: long-way, until: run }
    - { title: A node joins, dare: live-wrong-owner, until: run }
    - { title: A broken ring, dare: live-break }
