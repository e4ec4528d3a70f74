cast:
  server: { drawing: server }
words:
  roles: { susceptible: not yet, infective: spreading, removed: done, replica: "" }
  messages: { push: "{value}", knew it: Already have it, news: "", entries: Let’s compare, newer entries: "{value}" }
  cells: { k1: "" }
  no-timers: true
