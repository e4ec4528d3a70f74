words:
  roles: { process: "" }
  messages: { Post: "{value}" }
  cells: { heard: "", held back: held back }
  no-timers: true
