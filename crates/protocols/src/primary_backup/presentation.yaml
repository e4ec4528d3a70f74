cast:
  server: { drawing: server, volatile: true }
  disk: { drawing: disk, color: slate, name: Disk }
words:
  roles: { alone: primary, asks the disk: asking, client: "", waiting: "", shared disk: "" }
  messages:
    write: "Save {value}"
    read: Read
    saved: Saved
    answer: "{value}"
    log write: "Copy {value}"
    log read: ""
    has: Ack
    may I go on?: Pick me
    "yes": You win
    "no": Too late
    ask me: ""
  cells: { has: value, told: sees, mark: winner, held: on hold }
