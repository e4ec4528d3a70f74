cast:
  reader: { drawing: server, color: blue, shows: [] }
  cache: { drawing: cache, color: violet }
  database: { drawing: database, color: teal }
words:
  roles: { reader: "", cache: "", database: "" }
  messages: { Row: "{value}", Hit: "{value}", Set: "Set {text}" }
  cells: { value: value, lease: lease }
