title: A hot key
brief: >-
  One celebrity's profile gets most of the traffic, and it lives on one shard. A few slightly stale reads are fine.
lessons: [caching, load-balancing]
system:
  duration: 10s
  warmup: 1s
  clients:
    fans: { rate: 250, mix: { read: 99, write: 1 }, keys: 1000, zipf: 2, calls: [{ to: web, timeout: 1s }] }
  services:
    web: { time: exponential 1ms, calls: [{ to: db }] }
  databases:
    db: { shards: 4, time: exponential 8ms, lag: 10ms }
  objectives: { success: 99.9%, p99: 120ms, stale-reads: 5%, machines: 6 }
solutions:
  - idea: Cache the popular keys.
    changes: ["caches.cache={ calls: [{ to: db }] }", web.calls.db.to=cache, db.shards=1]
  - idea: Replicate instead of sharding, so that every machine can serve the hot key.
    changes: [db.shards=1, db.replicas=4, "web.calls=[{ to: db, read-from: any, balancing: least-loaded }]"]
