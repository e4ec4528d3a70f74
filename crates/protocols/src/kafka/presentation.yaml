cast:
  producer: { color: slate }
  broker: { name: "Broker {n}", color: slate }
  consumer: { color: slate, shows: [] }
  controller: { hidden: true, color: slate }
  sink: { color: slate }
colors: { tea: teal, milk: blue, eggs: amber }
words:
  roles: { producer: "", consumer: "", sink: "", controller: "", leader: "", follower: "" }
  messages: { Produce: "{text}", Ack: Ack, Copy: "{value}", Record: "{value}", Write: "{value}", Commit: "Save offset {value}", Read: "", Empty: "", Heartbeat: "" }
  cells: { acked: acked, waiting: no ack, log: "", read: has read, offset: offset, output: "", saved offset: offset }
  requests: { produce: "sends {value}" }
rules:
  Producer:
    - id: number
      text: "Number the orders, and send them in order. Never reuse a number, even after a reboot"
      cites: [produce]
      when: { idempotence: "on" }
      safety: true
    - id: send
      text: Send each order _
      cites: [produce]
      knob: retries
      choices: { "on": until it’s acked, "off": only once }
  Leader:
    - { id: append, text: Add each order to the log, cites: [append] }
    - id: skip
      text: Skip an order if _
      cites: [deduplicate]
      indent: true
      when: { idempotence: "on" }
      knob: retry-check
      choices: { log: its number is in the log, memory: its number is in memory, value: it’s the same item again }
      safety: true
    - id: ack
      text: Ack once _
      cites: [acknowledge]
      indent: true
      knob: acks
      choices: { "1": it’s in the leader’s log, sent: a copy has been sent, all: all in-sync replicas have it }
      safety: true
    - id: ack-retry
      text: "Even for a skipped order, wait until it’s on their disks, with enough brokers still in sync"
      cites: [acknowledge]
      indent: true
      when: { acks: all }
      safety: true
    - { id: high-watermark, text: "Let consumers read only orders that are ready to be acked", cites: [serve], safety: true }
    - { id: leave, text: "Wait for a slow follower until the controller has recorded it as out of sync", safety: true }
    - { id: join, text: "Once a follower has caught up, wait for it before every ack, and ask the controller to mark it in sync", safety: true }
    - id: minimum
      text: Take orders if _ in sync
      cites: [append]
      knob: min-insync
      choices: { "1": even one broker is, other: at least $ brokers are }
      safety: true
  Follower:
    - { id: copy, text: Keep an exact copy of the leader’s log, cites: [replicate, truncate], safety: true }
    - id: diverge
      text: "Erase only from where the logs differ, by comparing the epoch stored with each order"
      cites: [truncate]
      indent: true
      when: { leader-epochs: "on" }
      safety: true
    - id: trim
      text: After any restart, erase _
      cites: [adopt-metadata, truncate]
      knob: leader-epochs
      choices: { "on": what the leader lacks, "off": what may not be acked }
    - id: elect
      text: Replace a crashed leader _
      cites: [elect]
      knob: clean-election
      choices: { "on": only if in sync, "off": even if out of sync }
  Consumer:
    - { id: ship, text: "Read the next order, and ship it", cites: [process, store] }
    - id: save
      text: Move the bookmark _
      cites: [commit-offset]
      indent: true
      unless: { commit: never }
      knob: commit
      choices: { before: before shipping, after: after shipping, parallel: while shipping, atomic: in the same transaction }
      safety: true
    - id: check-offset
      text: "Abort that transaction unless the bookmark still points at this order"
      cites: [store]
      indent: true
      when: { commit: atomic }
      safety: true
    - { id: resume, text: "On every start, go to the bookmark", cites: [resume], safety: true }
  Controller:
    - id: epoch
      text: "Elect only an in-sync replica, and save a higher epoch (leader number). Everyone refuses older epochs"
      cites: [elect, fence]
      when: { clean-election: "on" }
      safety: true
    - id: fence
      text: "Mark a failed or rebooted broker as out of sync, unless it’s the last one in sync"
      cites: [elect, fence]
      when: { broker-epochs: "on" }
      safety: true
sandbox:
  clocks: Clocks time the sessions, polls and retries, so a fast one can drop a healthy broker. Offsets order the records.
  layout: { map: { wide: ["Shop B1 . C1", ". . Controller .", "Shop B2 . Sink"], tall: ["Shop B1 C1", "Controller B2 Sink"] } }
  figures: { Logs: logs }
  words: { messages: { Empty: "" } }
  requests:
    - { id: order, by: Shop, label: Order, run: produce $, values: [figs, salt, oats, kale] }
  counts: [broker, brokers]
  sizes: [2, 3]
  situations:
    - { title: The leader crashes, dare: fail-over, until: run }
    - { title: An acked order is lost, dare: lose-an-order }
    - { title: An order ships twice, dare: ship-a-duplicate }
