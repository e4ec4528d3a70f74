cast:
  coordinator: { drawing: server, color: slate, shows: [] }
  participant: { drawing: bank, color: slate }
  standby: { drawing: server, color: slate, name: "Backup {n}", shows: [] }
colors: { commit: green, abort: red, "yes": violet }
words:
  roles: { coordinator: "", standby: "", working: "", prepared: locked, committed: commit, aborted: abort }
  messages: { Prepare: Prepare, "Yes": "Yes", "No": "No", Commit: Commit, Abort: Abort, Ack: "", Inquire: Decision?, TakeOver: New ballot, Promise: Promise, Propose: Propose, Accepted: Accepted }
  cells: { balance: balance }
  requests: { transfer: starts the transfer }
  no-timers: true
