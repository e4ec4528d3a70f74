cast:
  site: { drawing: database, color: slate }
colors: { read: slate, query: slate }
words:
  roles: { site: "", waits: waiting, alone: "", client: "", waiting: waiting }
  messages:
    write: "Write {text}"
    read: Read
    saved: Saved
    answer: "{text}"
    update: "Copy {text}"
    query: Any change?
    holds: "Have {text}"
  cells: { has: value, told: got }
  no-timers: true
