# yaml-language-server: $schema=../system.schema.json
# An online store. Shoppers mostly browse; a checkout saves an order and queues a receipt.
duration: 60s
warmup: 2s
zones: [east, west]

clients:
  shoppers:
    rate: 400
    mix: { browse: 90, checkout: 10 }
    writes: [checkout]
    keys: 20000
    zipf: 0.9
    calls:
      - { to: lb, timeout: 1s }

balancers:
  lb:
    calls:
      - { to: web, balancing: least-loaded, health-check: 500ms }

services:
  web:
    instances: 3
    cores: 2
    workers: 32
    blocking: true
    time: exponential 6ms
    queue: { limit: 100, drop-late: true }
    calls:
      - { to: cache, timeout: 200ms, retries: 1, budget: 10% }
      - { to: receipts, only: [checkout], timeout: 100ms, retries: 2, backoff: 20ms, jitter: full }
  mailer:
    workers: 8
    time: 2ms
    io-wait: 80ms
    calls:
      - { to: db, access: read, read-from: replicas, timeout: 500ms }

caches:
  cache:
    capacity: 5000
    ttl: uniform 30s 60s
    coalesce: true
    warm: true
    calls:
      - { to: db, read-from: any, health-check: 500ms, timeout: 150ms, pool: 50 }

queues:
  receipts:
    workers: 8
    calls:
      - { to: mailer }

databases:
  db:
    replicas: 2
    cores: 2
    time: exponential 5ms
    lag: 30ms
    failover: 1s
    idempotent: true

faults:
  - { at: 20s, crash: web-2, for: 15s }

objectives:
  success: 99%
  p99: 150ms
  lost-writes: 0
