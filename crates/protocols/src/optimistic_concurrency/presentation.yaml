cast:
  coordinator: { color: slate }
  primary: { color: slate }
words:
  roles: { primary: "", idle: "", reading: "", preparing: "", validating: "", committing: "" }
  messages: { Read: Read, Acquire: Lock?, Value: "", Lock: "Write {value}", Prepare: "Write {value}", LockReply: "", Prepared: "", Validate: Check, Header: "{value}", CommitPrimary: "", Abort: "", Ack: "" }
  cells: { reads: read, x: read, data: "", locks: lock }
  no-timers: true
