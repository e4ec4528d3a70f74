cast:
  master: { drawing: monitor, color: violet }
  chunkserver: { drawing: disk, color: slate }
words:
  roles: { client: "", waiting: "", master: "", chunkserver: "" }
  messages: { FindLocation: Where?, Locations: List, Read: Read, Data: "chunk {text}", FindLeaseHolder: "", LeaseHolder: "", NewVersion: "", HasVersion: "", Push: "", Pushed: "", Write: Write, Apply: Write, Applied: "", Written: OK, HeartBeat: "", Report: "", Clone: Make a copy, Fetch: "", Copy: "chunk {text}" }
  cells: { chunks: "", told: got }
  no-timers: true
