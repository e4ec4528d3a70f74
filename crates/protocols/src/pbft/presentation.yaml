cast:
  client: { drawing: phone, shows: [] }
words:
  roles: { client: "", waiting: "", backup: "", primary: "", prepared: "", committed: "" }
  messages: { Pre-prepare: "{text}", View-change: New primary?, New-view: New view }
  cells: { log: "", votes: votes, commits: votes }
