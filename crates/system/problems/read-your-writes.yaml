title: Reading your own writes
brief: >-
  People save their profile and then see the old one, because reads go to lagging replicas. The primary can't serve
  all of the reads by itself.
lessons: [replication-lag, caching]
fixed: [db.shards]
system:
  duration: 10s
  warmup: 1s
  clients:
    members: { rate: 200, mix: { read: 9, write: 1 }, keys: 50, calls: [{ to: web, timeout: 1s }] }
  services:
    web: { time: exponential 1ms, calls: [{ to: db, read-from: replicas }] }
  databases:
    db: { replicas: 2, time: exponential 6ms, lag: 80ms }
  objectives: { success: 99.9%, p99: 200ms, stale-reads: 0%, queue-delay: 0s, machines: 5 }
solutions:
  - idea: Acknowledge a write only once every replica has it.
    changes: [db.replication=sync]
  - idea: Replace the replicas with a write-through cache.
    changes: ["caches.cache={ on-write: update, calls: [{ to: db }] }", "web.calls=[{ to: cache }]", db.replicas=0]
