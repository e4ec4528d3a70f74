cast:
  workstation: { volatile: true }
  lock-server: { color: slate, name: Lock server }
  disk: { color: slate, name: Disk }
colors: { Request: slate, Revoke: slate, Release: slate, Grant: slate, ReadBlock: slate, Recover: slate, Expired: slate, empty: gray }
words:
  roles: { workstation: "", lock server: "", disk: "", unsaved changes: "", waiting: "", recovering: "" }
  messages: { Renew: "", Renewed: "", Request: Lock?, Revoke: Revoke, Release: Release, Grant: Grant, Recover: Recover, Recovered: "", Expired: Expired, ReadBlock: Read, Block: "{value}", WriteBlock: "Write {value}", Written: "", WriteLog: Log, ReadLog: "", Log: Log }
  cells: { lock: "", todo/: "" }
  no-timers: true
