title: Launch day
brief: >-
  Sign-ups jump to more than twice what the database can take, and it can't be sharded by tonight. You can't serve
  everyone, so serve as many as you can, quickly.
lessons: [queueing, overload, retries-and-backoff]
fixed: [db.shards]
system:
  duration: 20s
  clients:
    visitors:
      rate: 60
      profile: [{ at: 3s, times: 1 }, { at: 4s, times: 4 }, { at: 15s, times: 4 }, { at: 16s, times: 1 }]
      mix: { write: 1 }
      calls: [{ to: web, timeout: 500ms, retries: 2 }]
  services:
    web: { instances: 2, time: exponential 2ms, calls: [{ to: db }] }
  databases:
    db: { time: exponential 10ms }
  objectives: { goodput: 65, p99: 400ms, queue-delay: 1s, duplicate-effects: 0, machines: 4 }
solutions:
  - idea: Bound the database's queue, so that excess requests fail at once.
    changes: [db.queue.limit=10, web.instances=1, visitors.calls.web.retries=0]
  - idea: Admit only what the database can take, with a rate limit at the front.
    changes:
      - "balancers.gate={ rate-limit: 85, burst: 5, calls: [{ to: web }] }"
      - "visitors.calls=[{ to: gate, timeout: 1s }]"
