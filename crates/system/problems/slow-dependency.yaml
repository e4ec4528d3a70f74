title: A slow dependency
brief: >-
  Four seconds in, another team's recommendations get 100 times slower, and take your whole site with them. A page
  without recommendations is still a page, but keep them while the service is healthy.
takeaway: >-
  A thread that waits for a slow call can't serve anyone else, so one dependency can use up the whole pool. Bounding
  that wait keeps the failure in the one feature that needs it.
lessons: [tail-latency, retries-and-backoff, overload]
fixed: [web.blocking, web.workers]
optional: [recs]
fewest-machines: 3
system: |
  duration: 15s
  clients:
    shoppers: { rate: 150, mix: { home: 1, product: 1 }, calls: [{ to: web, timeout: 2s }] }
  services:
    web:
      workers: 8
      blocking: true
      time: exponential 2ms
      calls: [{ to: db }, { to: recs, only: [home] }]
    recs: { cores: 4, time: uniform 5ms 15ms }
  databases:
    db: { time: exponential 2ms }
  faults: [{ at: 4s, slow: recs, times: 100, for: 6s }]
  objectives:
    success: 99.9%
    p99: 250ms
    machines: 4
