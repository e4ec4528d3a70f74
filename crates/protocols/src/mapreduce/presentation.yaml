cast:
  coordinator: { color: slate, shows: [] }
  storage: { name: Output, color: slate }
  worker: { name: "Worker {n}", color: blue, volatile: true }
words:
  roles: { map phase: "", reduce phase: "", done: "", idle: "", shuffling: fetching, committing: saving, storage: "" }
  messages: { Map: "{detail}", Reduce: "", Done: "", Fetch: "", Pairs: "{text}", FetchFailed: "", Write: Totals, Append: Append, Written: "", Rename: "", Committed: "", Register: "", Ping: "", Pong: "" }
  cells: { pairs: "", output: "" }
  no-timers: true
