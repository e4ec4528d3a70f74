title: A lost zone
brief: >-
  Five seconds in, a whole zone loses power, and the database's primary is in it. Keep taking orders, and lose none
  that you confirmed.
takeaway: >-
  Surviving a zone takes three things: callers that stop using its machines, a replica that takes over, and
  acknowledging a write only once another zone has it.
lessons: [availability, primary-backup, load-balancing]
fewest-machines: 4
system: |
  duration: 20s
  zones: [a, b, c]
  clients:
    customers: { rate: 100, mix: { read: 1, write: 1 }, calls: [{ to: web, timeout: 300ms }] }
  services:
    web: { instances: 2, time: exponential 3ms, calls: [{ to: db }] }
  databases:
    db: { replicas: 1, time: exponential 2ms, lag: 100ms }
  faults: [{ at: 5s, crash: a }]
  objectives:
    success: 92%
    p99: 2s
    stale-reads: 1%
    lost-writes: 0
    duplicate-effects: 0
    queue-delay: 1s
    machines: 6
