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
