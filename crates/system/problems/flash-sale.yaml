title: A flash sale
brief: >-
  A sale brings 200 orders a second. Every order updates the same stock count with an optimistic write, so concurrent
  orders conflict and retry.
takeaway: >-
  Optimistic writes to one row conflict more the more of them run at once, and retries add to that. Taking turns is
  faster than competing.
lessons: [optimistic-concurrency, queueing]
fewest-machines: 2
system: |
  duration: 12s
  clients:
    buyers:
      rate: 20
      profile: [{ at: 2s, times: 1 }, { at: 3s, times: 10 }, { at: 9s, times: 10 }, { at: 10s, times: 1 }]
      mix: { write: 1 }
      keys: 1
      calls: [{ to: web, timeout: 2s }]
  services:
    web: { instances: 2, time: exponential 1ms, calls: [{ to: db, retries: 2 }] }
  databases:
    db: { time: 1500us, optimistic: true }
  objectives:
    success: 99.9%
    p99: 150ms
    queue-delay: 1s
    lost-writes: 0
    duplicate-effects: 0
    machines: 4
