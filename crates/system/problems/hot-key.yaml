title: A hot key
brief: >-
  One celebrity's profile gets most of the 250 requests a second, and it lives on one shard, which can serve 125. A
  few slightly stale reads are fine.
takeaway: >-
  Sharding spreads keys, not requests, so one key is never served faster than one shard can. Only copies of that key
  spread its load, and copies can be stale.
lessons: [caching, load-balancing]
fewest-machines: 3
system: |
  duration: 10s
  warmup: 1s
  clients:
    fans: { rate: 250, mix: { read: 99, write: 1 }, keys: 1000, zipf: 2, calls: [{ to: web, timeout: 1s }] }
  services:
    web: { time: exponential 1ms, calls: [{ to: db }] }
  databases:
    db: { shards: 4, time: exponential 8ms, lag: 10ms }
  objectives:
    success: 99.9%
    p99: 120ms
    stale-reads: 5%
    machines: 6
