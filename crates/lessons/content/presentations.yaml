# How each protocol appears until the learner opens Details: its cast, the labels of the messages that matter, and the
# few values worth showing. The keys are those of a lesson's front matter, and a lesson adds only its story.

unreliable-link:
  words: {}

remote-procedure-call:
  words:
    roles: { program: "", calling: waiting, stub: "" }
    cells: { result: "", payment: "", account: "", charges: "", saved: "" }
    requests: { credit: "pays ${value}" }

heartbeat-monitor:
  words: {}

request-chain:
  words: {}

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
  words: {}

lamport-clocks:
  words: {}

dynamo-versions:
  words: {}

causal-broadcast:
  words: {}

snapshot:
  words: {}

failure-detector:
  words: {}

swim:
  words: {}

gossip:
  words: {}

primary-backup:
  words: {}

replica-lag:
  words: {}

crdt:
  words: {}

service:
  words: {}

cache-aside:
  words: {}

availability:
  words: {}

chain-replication:
  words: {}

quorum-register:
  words: {}

abd-register:
  words: {}

two-sites:
  words: {}

lease-lock:
  words: {}

state-machine:
  words: {}

ben-or:
  words: {}

paxos:
  words: {}

multi-paxos:
  words: {}

viewstamped-replication:
  words: {}

raft:
  words: {}

zookeeper:
  words: {}

oral-messages:
  words: {}

pbft:
  words: {}

consistent-hashing:
  words: {}

flooding:
  words: {}

chord:
  words: {}

bittorrent:
  words: {}

nakamoto:
  words: {}

two-phase-commit:
  words: {}

optimistic-concurrency:
  words: {}

frangipani:
  words: {}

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
  words: {}

gfs:
  words: {}

mapreduce:
  words: {}

spark:
  words: {}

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
