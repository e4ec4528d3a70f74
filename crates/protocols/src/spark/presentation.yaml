cast:
  driver: { hidden: true }
  storage: { hidden: true }
  worker: { color: slate, shows: [] }
words:
  roles: { worker: "", driver: "" }
  messages: { Launch: "", Done: "", Fetch: "", Block: "{text}", NotFound: "", FetchFailed: "", Checkpoint: "", Checkpointed: "", Ping: "", Pong: "" }
  no-timers: true
