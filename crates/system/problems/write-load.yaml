title: Too many writes
brief: >-
  Devices send 200 reports a second in a five-second burst, which is twice what one database can write. Every report
  must be stored once, within ten seconds.
takeaway: >-
  Replicas don't help with writes, because each must apply all of them. A burst has to be spread either over machines
  or over time.
lessons: [consistent-hashing, queueing]
fewest-machines: 3
system: |
  duration: 16s
  clients:
    devices:
      rate: 40
      profile: [{ at: 2s, times: 1 }, { at: 2s, times: 5 }, { at: 7s, times: 5 }, { at: 7s, times: 1 }]
      mix: { write: 1 }
      keys: 100000
      calls: [{ to: ingest, timeout: 1s }]
  services:
    ingest: { time: exponential 1ms, calls: [{ to: db }] }
  databases:
    db: { time: exponential 10ms }
  objectives:
    success: 99.9%
    p99: 250ms
    queue-delay: 10s
    lost-writes: 0
    duplicate-effects: 0
    machines: 5
