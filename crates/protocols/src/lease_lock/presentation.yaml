cast:
  service: { drawing: lock, color: violet, name: Lock service, shows: [holder, lease] }
  storage: { drawing: disk, color: slate }
  client: { drawing: worker, volatile: true }
colors: { Acquire: violet, Granted: violet, Renew: violet }
words:
  roles: { service: "", storage: "", client: "", holder: "", waiting: waiting }
  messages: { ask for lock: "Lock?", grant lock: "Token {value}", renew: Renew, renewed: "", write: "{text}", written: "", rejected: Rejected, release: Release }
  cells: { holder: holder, lease: lease, token: token, highest: highest, value: value }
  requests: { lock: asks for the lock, write: "writes {value}" }
  no-timers: true
