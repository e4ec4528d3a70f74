cast:
  server: { drawing: server, color: slate }
colors: { AppendEntries: slate }
words:
  roles: { client: "" }
  messages: { request vote: Vote?, grant vote: "Yes", refuse vote: "No", append: "{value}", store: Stored }
  cells: { term: term }
  requests: { write: "adds {value}" }
