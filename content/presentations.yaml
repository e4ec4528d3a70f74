# How each protocol appears until the learner opens Details: its cast, the labels of the messages that matter, and the
# few values worth showing. The keys are those of a lesson's front matter, and a lesson adds only its story.

unreliable-link:
  words:
    roles: { sender: "", receiver: "", awaiting ack: no ack yet, sees a gap: sees a gap }
    messages: { Message: "{text}", Ack: "Ack {text}" }
    cells: { sent: sent, inbox: inbox }
    no-timers: true

remote-procedure-call:
  words:
    roles: { program: "", calling: waiting, stub: "" }
    cells: { result: "", payment: "", account: "", charges: "", saved: "" }
    requests: { credit: "pays ${value}" }

heartbeat-monitor:
  cast:
    monitor: { drawing: monitor, color: violet }
    server: { drawing: server, color: slate }
  words:
    roles: { monitor: "", server: running, client: "", waiting: waiting }
    messages: { Ping: Up?, Pong: I’m up, Write: Write, Written: OK }
    cells: { sees: "" }
    no-timers: true

request-chain:
  cast:
    browser: { drawing: phone, color: pink, shows: [page] }
    gateway: { drawing: server, color: blue, name: Web server, shows: [photos] }
    photo service: { drawing: server, color: amber, name: Photo server }
    new photo service: { drawing: server, color: amber, name: New server, hidden: true }
    user service: { drawing: server, color: violet, name: Likes server, hidden: true }
    database: { drawing: database, color: teal, name: Database, hidden: true }
    eavesdropper: { drawing: crowd, color: slate, name: Strangers, hidden: true }
  words:
    roles: { client: "", spinner: "", web server: "", service: "", moved away: no photos, database: "", eavesdropper: "", absent: "" }
    messages:
      get page: Get page
      get: "Get photo {value}"
      get all: Get photos
      get likes: ""
      likes: ""
      photo: "Photo {text}"
      photos: Photos
      page: Page
      error: Error
      not here: Not here
      passes: Overheard
      find: ""
      found: ""
      register: ""
      look up: Which server?
      address: "{text}"
    cells: { page: page, photos: photos, address: calls, pages: pages, token: token, likes: likes }
    no-timers: true

last-writer-wins:
  cast:
    replica: { drawing: database, color: slate }
  clocks: analog
  words:
    roles: { replica: "", client: "" }
    messages: { Replicate: "{text}", Request: "", Response: "" }
    cells: { x: "" }
    no-timers: true

clock-synchronization:
  cast:
    machine: { drawing: laptop, color: blue }
    time server: { drawing: clock, color: teal, name: Time server }
  clocks: time-of-day
  words:
    roles: { server: "", synced: "", unsynced: "" }
    messages: { ask: Time?, time: "{value}", sent at: "sent {value}" }
    cells: { started: started, finished: finished, elapsed: elapsed }
    requests: { start: starts timing, stop: stops timing, sync: asks for the time, event: checks its clock }
    no-timers: true

lamport-clocks:
  words:
    roles: { process: "", waiting: waiting, inside: writing }
    messages: { Message: "Sent at {value}", Request: "Request {value}", Ack: Ack, Release: Release }
    cells: { clock: clock, queue: requests }
    requests: { event: records an event, send: sends a message, request: asks to write }
    no-timers: true

dynamo-versions:
  cast:
    replica: { drawing: database, color: slate }
  words:
    roles: { replica: "", 2 siblings: "", 3 siblings: "", client: "" }
    messages: { Get: "", Versions: "", Put: "", Stored: "", Replicate: "{text}" }
    cells: { cart: "" }
    requests: { add: adds an item, read: reads the cart }
    no-timers: true

causal-broadcast:
  words:
    roles: { process: "" }
    messages: { Post: "{value}" }
    cells: { heard: "", held back: held back }
    no-timers: true

snapshot:
  words:
    roles: { process: "", recording: "", recorded: "" }
    messages: { Pay: "€{text}", Save: Record, Marker: Marker }
    cells: { balance: balance, held back: held back }
    requests: { pay: "sends €{value}", snapshot: records its balance }
    no-timers: true

failure-detector:
  cast:
    monitor: { drawing: monitor, color: violet }
    peer: { drawing: server, color: blue, shows: [] }
  words:
    roles: { peer: "", trusting: "", suspecting: alarm, paused: frozen }
    messages: { Heartbeat: heartbeat }
    no-timers: true

swim:
  cast:
    server: { drawing: server, color: slate }
  words:
    roles: { member: "", suspecting: "", confirming: "", paused: frozen }
    messages: { ping: Ping, ping and tell: "Ping: {text}", ping for me: "Ping {text} for me", answer: Ack, answer and tell: "Ack: {text}" }
    cells: { faulty: faulty, suspects: suspects }
    no-timers: true

gossip:
  cast:
    server: { drawing: server }
  words:
    roles: { susceptible: not yet, infective: spreading, removed: done, replica: "" }
    messages: { push: "{value}", knew it: Already have it, news: "", entries: Let’s compare, newer entries: "{value}" }
    cells: { k1: "" }
    no-timers: true

primary-backup:
  cast:
    server: { drawing: server, volatile: true }
    disk: { drawing: disk, color: slate, name: Disk }
  words:
    roles: { alone: primary, asks the disk: asking, client: "", waiting: "", shared disk: "" }
    messages:
      write: "Save {value}"
      read: Read
      saved: Saved
      answer: "{value}"
      log write: "Copy {value}"
      log read: ""
      has: Ack
      may I go on?: Pick me
      "yes": You win
      "no": Too late
      ask me: ""
    cells: { has: value, told: sees, mark: winner, held: on hold }

replica-lag:
  cast:
    replica: { drawing: database, color: slate }
  colors: { nothing: gray }
  words:
    roles: { client: "", waiting: "", replica: "" }
    messages:
      write: "Save {value}"
      read: Read
      saved: Saved
      answer: "{text}"
      replicate: "Copy {value}"
      ack: ""
      promote: Take over
      catch up: ""
      snapshot: Log
      primary is: ""
    cells: { log: log, result: sees }
    no-timers: true

crdt:
  cast:
    replica: { drawing: phone }
  colors: { State: teal }
  words:
    roles: { replica: "", unsynced: "" }
    messages: { state: "{text}", increment: Add 1, add: "Add {text}", remove: "Remove {text}", ack: "" }
    no-timers: true

service:
  cast:
    clients: { drawing: crowd, color: blue, name: Users, shows: [] }
    balancer: { drawing: balancer, color: violet, name: Balancer, shows: [] }
    service: { drawing: server, color: teal, name: "Server {n}", shows: [queued] }
    cache: { drawing: cache, color: violet, name: Cache, shows: [] }
    queue: { shows: [queued] }
    database: { drawing: database, color: slate, name: Database }
  words:
    roles: { clients: "", balancer: "", service: "", queue: "", monitor: "", database: "", warm cache: "", cold cache: miss, failing: down, breaker open: "" }
    messages: { RouteHere: "" }
    cells: { queue: queued, load: load, memory: memory, takes: takes, workers: at once, retries: retries, result: result }
    no-timers: true

cache-aside:
  cast:
    reader: { drawing: server, color: blue, shows: [] }
    cache: { drawing: cache, color: violet }
    database: { drawing: database, color: teal }
  words:
    roles: { reader: "", cache: "", database: "" }
    messages: { Row: "{value}", Hit: "{value}", Set: "Set {text}" }
    cells: { value: value, lease: lease }

availability:
  cast:
    site: { drawing: laptop, color: pink, shows: [] }
    service: { shows: [] }
  words:
    roles: { site: "", service: "", open: "", closed: down, works: "", saves: "", failed: down }
    messages: { Status: "", SpareRequest: "", Spare: "" }
    no-timers: true

chain-replication:
  cast:
    server: { drawing: database, color: slate }
    master: { hidden: true }
  words:
    roles: { client: "", waiting: "", master: "" }
    messages:
      write: "{value}"
      Update: "{value}"
      read: Read
      answer: "{value}"
      saved: Saved
      the tail has: Ack
      which version?: Which one?
      up to: "v{text}"
      Ping: ""
      Pong: ""
      Chain: ""
    cells: { clean: clean, dirty: dirty, told: got }
    no-timers: true

quorum-register:
  cast:
    replica: { drawing: database, color: slate }
    standby: { drawing: database, color: violet }
  words:
    roles: { writer: "", reader: "", replica: "", standby: "" }
    messages: { update: "{text}", ack: OK, query: Get, holds: "{text}", keep: Keep }
    cells: { x: value, got: sees, version: version }
    no-timers: true

abd-register:
  cast:
    replica: { drawing: database, color: slate }
  words:
    roles: { writer: "", reader: "", replica: "" }
    messages: { update: "Store {text}", ack: Ack, query: Read, holds: "{text}" }
    cells: { x: value, got: got }
    no-timers: true

two-sites:
  cast:
    site: { drawing: database, color: slate }
  colors: { read: slate, query: slate }
  words:
    roles: { site: "", waits: waiting, alone: "", client: "", waiting: waiting }
    messages:
      write: "Write {text}"
      read: Read
      saved: Saved
      answer: "{text}"
      update: "Copy {text}"
      query: Any change?
      holds: "Have {text}"
    cells: { has: value, told: got }
    no-timers: true

lease-lock:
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

state-machine:
  cast:
    replica: { drawing: database, color: slate }
  words:
    roles: { replica: "", sequencer: sequencer }
    messages: { apply: "{text}", submit: "{text}", order: "#{text}", missing: Resend }
    cells: { balance: balance, held back: holding }
    requests: { deposit: "gets a deposit of {value}", interest: "adds {value}% interest" }
    no-timers: true

ben-or:
  cast:
    process: { drawing: server, color: slate }
  words:
    roles: { reporting: "", proposing: "" }
    messages: { report: Report, propose: Propose, decided: "Decided {value}" }
    cells: { x: favors }

paxos:
  cast:
    proposer: { drawing: laptop, name: "Proposer {n}", shows: [] }
    acceptor: { drawing: server, color: slate, name: "Acceptor {n}", shows: [vote] }
  colors: { Prepare: slate, Promise: slate }
  words:
    roles: { acceptor: "", idle: "", preparing: "", proposing: "", preempted: "" }
    messages: { Promise: "{detail}" }
    cells: { ballot: ballot, promised: promised, accepted: vote }
    requests: { propose: "wants {value}" }
    no-timers: true

multi-paxos:
  cast:
    server: { drawing: server, color: slate }
  colors: { Prepare: slate, Promise: slate, Accepted: slate }
  words:
    roles: { follower: "", preparing: "", proposer: "", leader: "", client: "", waiting: "" }
    messages: { Request: "Order {value}", Reply: Done, Prepare: Prepare, Promise: "{detail}", Accept: "{text}", Accepted: OK, Rejected: "No", CatchUp: "", Chosen: Log }
    cells: { ballot: ballot, log: log }
    requests: { append: "takes an order for {value}" }

viewstamped-replication:
  cast:
    server: { drawing: server, color: slate, volatile: true }
  colors: { StartViewChange: slate, DoViewChange: slate, StartView: slate, PrepareOk: slate }
  words:
    roles: { backup: "", changing: "", primary: "", client: "", waiting: "" }
    messages: { Request: "Order {value}", Reply: Done, Prepare: "Store {value}", PrepareOk: OK, StartViewChange: "View {value}", DoViewChange: My log, StartView: New log, GetState: "", NewState: Log, Recovery: Log?, View: "" }
    cells: { view: view, log: log }

raft:
  cast:
    server: { drawing: server, color: slate }
  colors: { AppendEntries: slate }
  words:
    roles: { client: "" }
    messages: { request vote: Vote?, grant vote: "Yes", refuse vote: "No", append: "{value}", store: Stored }
    cells: { term: term }
    requests: { write: "adds {value}" }

zookeeper:
  cast:
    server: { drawing: server, color: slate }
    client: { color: slate, volatile: true }
  colors: { Request: slate, Response: slate, Notification: violet }
  words:
    roles: { client: "", holder: "", waiting: "", connecting: "", leader: "", follower: "", paused: frozen }
    messages:
      { create: Create, created: "{text}", delete: Delete, list: "", watch: "", session: "", write: "Write {value}", read: Read, Response: "",
        changed: "{text} changed", PROPOSE: "{value}", ACK: Got it, COMMIT: "", Connect: "", Expired: Expired, pong: "" }
    requests: { write: "writes {value}", read: "reads {value}", lock: takes a number, unlock: leaves the line }
    no-timers: true

oral-messages:
  colors: { attack: amber, retreat: blue }
  words:
    roles: { commander: loyal, undecided: "" }
    messages: { Order: "{text}", Relay: "{text}" }
    no-timers: true

pbft:
  cast:
    client: { drawing: phone, shows: [] }
  words:
    roles: { client: "", waiting: "", backup: "", primary: "", prepared: "", committed: "" }
    messages: { Pre-prepare: "{text}", View-change: New primary?, New-view: New view }
    cells: { log: "", votes: votes, commits: votes }

consistent-hashing:
  cast:
    server: { shows: [] }
  words:
    roles: { server: "", spare: "" }
    messages: { Ring: "", RingReply: "", Offer: "", Ack: "", Transfer: "{text}", Get: "", Found: "", Miss: "" }
    no-timers: true

flooding:
  words:
    roles: { peer: "" }
    messages: { Query: question, QueryHit: answer }
    no-timers: true

chord:
  words:
    roles: { member: "", outside: "", joining: "" }
    messages: { find: "{text}?", join: "", Found: "", Successors: "", Ping: "", Pong: "" }
    no-timers: true

bittorrent:
  cast:
    tracker: { hidden: true }
    seed: { shows: [""] }
    peer: { shows: [""] }
  words:
    roles: { idle: "", alone: "", downloading: "", seeding: "", crashed: offline }
    messages: { Announce: "", Peers: "", Handshake: "", Bitfield: "", Have: "", Choke: "", Unchoke: "", Request: "", Cancel: "", Begin: "", Piece: "piece {text}" }
    cells: { pieces: "" }
    no-timers: true

nakamoto:
  cast:
    miner: { shows: [power] }
    attacker: { shows: [power] }
    shop: { shows: [goods] }
  words:
    roles: { miner: "", attacker: "", shop: "" }
    messages: { Payment: "", GetBlocks: "" }
    no-timers: true

two-phase-commit:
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

optimistic-concurrency:
  cast:
    coordinator: { color: slate }
    primary: { color: slate }
  words:
    roles: { primary: "", idle: "", reading: "", preparing: "", validating: "", committing: "" }
    messages: { Read: Read, Acquire: Lock?, Value: "", Lock: "Write {value}", Prepare: "Write {value}", LockReply: "", Prepared: "", Validate: Check, Header: "{value}", CommitPrimary: "", Abort: "", Ack: "" }
    cells: { reads: read, x: read, data: "", locks: lock }
    no-timers: true

frangipani:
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

spanner:
  cast:
    replica: { drawing: database, color: slate }
    Master: { hidden: true }
  clocks: analog
  colors: { Outcome: gray, Read: gray, nothing: gray }
  words:
    roles: { leader: "", client: "", waiting: "" }
    messages: { Commit: "{value}", Committed: OK, Read: read, Value: "{value}" }
    cells: { result: gets, data: "", ε: "±" }

sagas:
  cast:
    orchestrator: { shows: [] }
  words:
    roles: { orchestrator: "", service: "", customer: "" }
    messages: { Order: Order, Reserve: Reserve, Charge: Charge, Ship: Ship, Done: Done, Released: Done, Refunded: Done, Failed: Failed, Refund: Refund, Release: Release, Check: Any left?, InStock: "{text}" }
    cells: { in stock: lamps, Ana: Ana, shipped: shipped, history: "", log: log, sees: sees }
    no-timers: true

gfs:
  cast:
    master: { drawing: monitor, color: violet }
    chunkserver: { drawing: disk, color: slate }
  words:
    roles: { client: "", waiting: "", master: "", chunkserver: "" }
    messages: { FindLocation: Where?, Locations: List, Read: Read, Data: "chunk {text}", FindLeaseHolder: "", LeaseHolder: "", NewVersion: "", HasVersion: "", Push: "", Pushed: "", Write: Write, Apply: Write, Applied: "", Written: OK, HeartBeat: "", Report: "", Clone: Make a copy, Fetch: "", Copy: "chunk {text}" }
    cells: { chunks: "", told: got }
    no-timers: true

mapreduce:
  cast:
    coordinator: { color: slate, shows: [] }
    storage: { name: Output, color: slate }
    worker: { name: "Worker {n}", color: blue, volatile: true }
  words:
    roles: { map phase: "", reduce phase: "", done: "", idle: "", shuffling: fetching, committing: saving, storage: "" }
    messages: { Map: "{detail}", Reduce: "", Done: "", Fetch: "", Pairs: "{text}", FetchFailed: "", Write: Totals, Append: Append, Written: "", Rename: "", Committed: "", Register: "", Ping: "", Pong: "" }
    cells: { pairs: "", output: "" }
    no-timers: true

spark:
  cast:
    driver: { hidden: true }
    storage: { hidden: true }
    worker: { color: slate, shows: [] }
  words:
    roles: { worker: "", driver: "" }
    messages: { Launch: "", Done: "", Fetch: "", Block: "{text}", NotFound: "", FetchFailed: "", Checkpoint: "", Checkpointed: "", Ping: "", Pong: "" }
    no-timers: true

kafka:
  cast:
    producer: { color: slate }
    broker: { name: "Broker {n}", color: slate }
    consumer: { color: slate, shows: [] }
    controller: { hidden: true, color: slate }
    sink: { color: slate }
  colors: { tea: teal, milk: blue, eggs: amber }
  words:
    roles: { producer: "", consumer: "", sink: "", controller: "", leader: "", follower: "" }
    messages: { Produce: "{text}", Ack: Ack, Copy: "{value}", Record: "{value}", Write: "{value}", Commit: "Save offset {value}", Read: "", Empty: "", Heartbeat: "" }
    cells: { acked: acked, waiting: no ack, log: "", read: has read, offset: offset, output: "", saved offset: offset }
    requests: { produce: "sends {value}" }
