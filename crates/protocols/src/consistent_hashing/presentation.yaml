cast:
  server: { shows: [] }
words:
  roles: { server: "", spare: "" }
  messages: { Ring: "", RingReply: "", Offer: "", Ack: "", Transfer: "{text}", Get: "", Found: "", Miss: "" }
  no-timers: true
rules:
  Placement:
    - id: spots
      text: Give each server _ on the ring
      cites: [change-ring]
      when: { partitioning: ring }
      knob: virtual-nodes
      choices: { "1": one spot, other: $ spots }
    - id: owner
      text: A key belongs to _
      cites: [distinct-servers, store, route]
      knob: partitioning
      choices: { modulo: server number hash % N, ring: the next server clockwise }
      safety: true
    - { id: copies, text: Keep _ copies of each key, cites: [distinct-servers, route], unless: { replicas: "1" }, knob: replicas, choices: { other: $ }, safety: true }
    - id: distinct
      text: Put them on the next _
      cites: [distinct-servers]
      indent: true
      unless: { replicas: "1" }
      knob: distinct-servers
      choices: { off: "spots, whoever owns them", on: different servers }
      safety: true
  When a server joins, moves or leaves:
    - { id: version, text: Give that server’s entry in the ring a higher version, cites: [change-ring], safety: true }
    - { id: announce, text: Tell all the other servers, cites: [change-ring] }
    - { id: merge, text: "Each saves every entry’s highest version to disk, breaking ties the same way", cites: [merge-ring], indent: true, safety: true }
    - { id: transfer, text: Hand over each key that now belongs elsewhere, cites: [transfer, store], safety: true }
    - { id: offer, text: "Send each key, with my ring, to all its servers until they confirm", cites: [transfer], indent: true, safety: true }
    - { id: confirm, text: "Confirm a key only once it’s on my disk, and the sender’s ring matches mine", cites: [store, check-offer], safety: true }
    - { id: delete, text: "Delete a key only if it’s no longer mine, and all its servers have confirmed", cites: [wait-for-ack], when: { wait-for-ack: on }, safety: true }
    - { id: same-ring, text: "If my ring changes, start over, and ignore confirmations for the old one", cites: [same-ring], indent: true, when: { same-ring: on }, safety: true }
  To read a key:
    - { id: read, text: Ask _, cites: [route, serve], unless: { clients: "0" }, knob: replicas, choices: { "1": its server, other: any server with a copy } }
    - { id: miss, text: "A miss may mean that the key is moving, so update my ring from the reply", indent: true, unless: { clients: "0" } }
sandbox:
  clocks: A key’s place depends only on its hash. Clocks just pace the reads and the retries.
  sizes: [5, 6, 7]
  about: Each key has two copies, on the next two servers clockwise. Drag E around the ring, or crash a server.
  situations:
    - { title: Two servers are down, dare: two-down }
    - { title: A server moves, dare: even-out, until: run }
