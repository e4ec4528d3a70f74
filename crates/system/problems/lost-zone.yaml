title: A lost zone
brief: >-
  A whole zone loses power, and the database's primary is in it. Keep taking orders, and lose none that you confirmed.
lessons: [availability, primary-backup, load-balancing]
system:
  duration: 20s
  zones: [a, b, c]
  clients:
    customers: { rate: 100, mix: { read: 1, write: 1 }, calls: [{ to: web, timeout: 300ms }] }
  services:
    web: { instances: 2, time: exponential 3ms, calls: [{ to: db }] }
  databases:
    db: { replicas: 1, time: exponential 2ms, lag: 100ms }
  faults: [{ at: 5s, crash: a }]
  objectives: { success: 92%, lost-writes: 0, duplicate-effects: 0, queue-delay: 1s, machines: 6 }
solutions:
  - idea: Route around the zone with health checks, and fail over to one of two semi-synchronous replicas.
    changes: [customers.calls.web.health-check=200ms, db.replicas=2, db.replication=semi-sync, db.failover=600ms]
  - idea: Retry idempotent requests on another instance, and fail over to one synchronous replica.
    changes: [customers.calls.web.retries=3, db.idempotent=true, db.replication=sync, db.failover=1s]
