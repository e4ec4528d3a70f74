title: Reading your own writes
brief: >-
  People save their profile and then see the old one, because reads go to replicas that lag by 80 ms. The primary can
  serve about 165 of the 200 requests a second by itself.
takeaway: >-
  A read is stale when a write is acknowledged before it has reached the copy that serves the read. Either the write
  waits for that copy, or the read goes to one that has it.
lessons: [replication-lag, caching]
fixed: [db.shards]
fewest-machines: 3
system: |
  duration: 10s
  warmup: 1s
  clients:
    members: { rate: 200, mix: { read: 9, write: 1 }, keys: 50, calls: [{ to: web, timeout: 1s }] }
  services:
    web: { time: exponential 1ms, calls: [{ to: db, read-from: replicas }] }
  databases:
    db: { replicas: 2, time: exponential 6ms, lag: 80ms }
  objectives:
    success: 99.9%
    p99: 200ms
    stale-reads: 0%
    machines: 5
