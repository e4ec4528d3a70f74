title: A cold cache
brief: >-
  Two seconds in, a deploy empties the cache. It gets 400 reads a second, and the database can serve 40. The misses
  swamp the database, their fetches time out, and the cache never fills again.
takeaway: >-
  A fetch that times out costs the database as much as one that succeeds, but fills nothing. The cache recovers once
  the database only does fetches that someone is still waiting for.
lessons: [caching, overload]
fixed: [db.shards, cache.ttl]
fewest-machines: 2
system: |
  duration: 12s
  clients:
    readers: { rate: 400, keys: 100, zipf: 0.6, calls: [{ to: cache }] }
  caches:
    cache: { warm: true, calls: [{ to: db, timeout: 200ms, retries: 1 }] }
  databases:
    db: { time: 25ms }
  faults: [{ at: 2s, flush: cache }]
  objectives:
    success: 85%
    p99: 2s
    machines: 3
