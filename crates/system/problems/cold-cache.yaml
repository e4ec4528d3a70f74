title: A cold cache
brief: >-
  A deploy empties the cache. The misses swamp the database, their fetches time out, and the cache never fills again.
lessons: [caching, overload]
fixed: [db.shards, cache.ttl]
system:
  duration: 12s
  clients:
    readers: { rate: 400, keys: 100, zipf: 0.6, calls: [{ to: cache }] }
  caches:
    cache: { warm: true, calls: [{ to: db, timeout: 200ms, retries: 1 }] }
  databases:
    db: { time: 25ms }
  faults: [{ at: 2s, flush: cache }]
  objectives: { success: 85%, p99: 2s, machines: 3 }
solutions:
  - idea: Coalesce the misses for each key into one fetch, and wait for it.
    changes: [cache.coalesce=true, cache.calls.db.timeout=5s]
  - idea: Bound the database's queue, so that every fetch it accepts finishes in time.
    changes: [db.queue.limit=5]
