cast:
  replica: { drawing: database, color: slate }
words:
  roles: { writer: "", reader: "", replica: "" }
  messages: { update: "{text}", ack: Ack, query: Read, holds: "{text}" }
  cells: { x: value, got: got }
  no-timers: true
rules:
  Reader:
    - id: query
      text: Take the newest of _
      cites: [read, wait]
      safety: true
      knob: query-all
      choices: { "off": two replies, "on": all three replies }
    - id: write-back
      text: Then _
      cites: [write-back, skip-write-back]
      safety: true
      knob: write-back
      choices: { "off": return it at once, "on": write it back to the replicas }
    - id: acks
      text: Return once the write-back _
      cites: [read-done]
      safety: true
      when: { write-back: "on" }
      knob: write-back-acks
      choices: { zero: is sent, one: has one ack, majority: has two acks, all: has three acks }
  Replica:
    - id: store
      text: Keep the value that _
      cites: [adopt, keep, overwrite]
      safety: true
      knob: keep
      choices: { "off": arrived last, "on": was written last }
    - id: compare
      text: “Last” and “newest” go by the writer’s timestamp, which a write-back keeps
      indent: true
      when: { keep: "on" }
      safety: true
    - { id: durable, text: "Ack a value only once it, or a newer one, is on disk", safety: true }
  Writer:
    - id: timestamp
      text: The only writer gives each write a higher timestamp, and saves that to disk first
      when: { writers: 1 }
      safety: true
    - { id: write, text: "Send the write to all three replicas, and finish after two acks", safety: true }
  Both:
    - { id: count, text: "Count each replica once, and only its reply to this phase of this operation", safety: true }
sandbox:
  clocks: Versions are counters, not times. Clocks only decide when a client retries.
  counts: [replica, replicas]
  sizes: [3, 4, 5]
  figures: { Operations: lanes }
  about: Ana keeps raising a score. A reader takes the newest value from a majority, and writes it back before returning it.
  situations:
    - { title: An unfinished write, dare: early-read, until: invoke }
    - { title: Reads without write-back, dare: go-back }
