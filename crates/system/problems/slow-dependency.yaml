title: A slow dependency
brief: >-
  Another team's recommendations sometimes slow to a crawl, and take your whole site with them. A page without
  recommendations is still a page.
lessons: [tail-latency, retries-and-backoff, overload]
fixed: [web.blocking, web.workers]
optional: [recs]
system:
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
  objectives: { success: 99.9%, p99: 250ms, machines: 4 }
solutions:
  - idea: Give up on recommendations after a short timeout.
    changes: [web.calls.recs.optional=true, web.calls.recs.timeout=40ms]
  - idea: Stop calling with a circuit breaker, so that a generous timeout ties up few workers.
    changes: ["web.calls.recs={ to: recs, only: [home], optional: true, timeout: 150ms, breaker: 3 }"]
