# How each protocol appears until the learner opens Details: its cast, the labels of the messages that matter, and the
# few values worth showing. The keys are those of a lesson's front matter, and a lesson adds only its story.

unreliable-link:
  words: {}

remote-procedure-call:
  words: {}

heartbeat-monitor:
  words: {}

request-chain:
  words: {}

last-writer-wins:
  words: {}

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
  words: {}

sagas:
  words: {}

gfs:
  words: {}

mapreduce:
  words: {}

spark:
  words: {}

kafka:
  words: {}
