cast:
  site: { drawing: laptop, color: pink, shows: [] }
  service: { shows: [] }
words:
  roles: { site: "", service: "", open: "", closed: down, works: "", saves: "", failed: down }
  messages: { Status: "", SpareRequest: "", Spare: "" }
  no-timers: true
