# Ten components at 2,000 requests a second: a million requests. model.py is the same system in SimPy.
duration: 500s
clients:
  users:
    rate: 2000
    mix: { read: 90, write: 10 }
    keys: 100000
    zipf: 1
    calls: [{ to: lb, timeout: 1s }]
balancers:
  lb:
    calls: [{ to: web }]
services:
  web:
    instances: 4
    cores: 2
    time: exponential 2ms
    calls:
      - { to: auth, timeout: 500ms }
      - { to: catalog, timeout: 500ms }
      - { to: orders, only: [write], timeout: 500ms }
  auth: { instances: 2, cores: 2, time: exponential 1ms }
  catalog: { instances: 3, cores: 2, time: exponential 2ms, calls: [{ to: cache, timeout: 500ms }] }
  orders: { cores: 2, time: exponential 5ms, calls: [{ to: jobs, timeout: 500ms }] }
  mailer: { cores: 4, time: exponential 10ms }
caches:
  cache: { capacity: 10000, calls: [{ to: db, timeout: 500ms }] }
queues:
  jobs: { calls: [{ to: mailer }] }
databases:
  db: { cores: 4, time: exponential 2ms }
