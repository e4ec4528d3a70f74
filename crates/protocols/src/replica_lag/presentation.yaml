cast:
  replica: { drawing: database, color: slate }
colors: { nothing: gray }
words:
  roles: { client: "", waiting: "", replica: "" }
  messages:
    write: "Save {value}"
    read: Read
    saved: Saved
    answer: "{text}"
    replicate: "Copy {value}"
    ack: ""
    promote: Take over
    catch up: ""
    snapshot: Log
    primary is: ""
  cells: { log: log, result: sees }
  no-timers: true
