title: Launch day
brief: >-
  For twelve seconds, sign-ups jump from 60 to 240 a second. The database can write 100 a second, and it can't be
  sharded by tonight. You can't serve everyone, so serve as many as you can, quickly.
takeaway: >-
  An overloaded database that accepts everything spends its time on requests whose callers have already given up. Once
  the excess is turned away early, the work that it does is useful again.
lessons: [queueing, overload, retries-and-backoff]
fixed: [db.shards]
fewest-machines: 2
system: |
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
  objectives:
    goodput: 65
    p99: 400ms
    queue-delay: 1s
    lost-writes: 0
    duplicate-effects: 0
    machines: 4
