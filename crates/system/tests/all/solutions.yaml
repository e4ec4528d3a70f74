# Designs that pass each problem, as changes to its starting design. Only the tests read this file, so that the site
# doesn't ship the answers to homework.
launch-day:
  - idea: Cache the pages, and bound the database's queue, so that excess sign-ups fail at once.
    changes: ["caches.pages={ calls: [{ to: db }] }", web.calls.db.to=pages, db.queue.limit=10]
  - idea: Read from replicas, and admit only the sign-ups that the primary can take.
    changes:
      - db.replicas=2
      - web.calls.db.read-from=replicas
      - "balancers.gate={ rate-limit: 80, burst: 5, calls: [{ to: web }] }"
      - "signups.calls=[{ to: gate, timeout: 1s }]"
hot-key:
  - idea: Cache the popular keys, with one fetch for each, and have each write refill the cache.
    changes:
      - "caches.cache={ coalesce: true, on-write: update, calls: [{ to: db }] }"
      - web.calls.db.to=cache
      - db.shards=1
  - idea: Replicate instead of sharding, so that every machine can serve the hot key.
    changes: [db.shards=1, db.replicas=4, "web.calls=[{ to: db, read-from: any, balancing: least-loaded }]"]
slow-dependency:
  - idea: Stop calling with a circuit breaker, so that a generous timeout ties up few workers.
    changes: ["web.calls.recs={ to: recs, only: [home], optional: true, timeout: 200ms, breaker: 3 }"]
  - idea: Have enough workers for every call to wait out its timeout.
    changes: [web.calls.recs.optional=true, web.calls.recs.timeout=200ms, web.instances=3]
lost-zone:
  - idea: Route around the zone with health checks, and fail over to one of two semi-synchronous replicas.
    changes: [customers.calls.web.health-check=200ms, db.replicas=2, db.replication=semi-sync, db.failover=600ms]
  - idea: Retry idempotent requests on another instance, and fail over to one synchronous replica.
    changes: [customers.calls.web.retries=3, db.idempotent=true, db.replication=sync, db.failover=1s]
flash-sale:
  - idea: Put the orders in a queue with a single worker, and check the stock on a replica.
    changes:
      - "queues.orders={ workers: 1, calls: [{ to: db }] }"
      - db.replicas=1
      - "web.calls=[{ to: orders, only: [write] }, { to: db, only: [read], read-from: replicas }]"
  - idea: Send the orders through one connection of a write-through cache, which answers the checks.
    changes:
      - "caches.stock={ on-write: update, calls: [{ to: db, pool: 1 }] }"
      - "web.calls=[{ to: stock }]"
      - web.instances=1
read-your-writes:
  - idea: Acknowledge a write only once every replica has it, and add workers for the wait.
    changes: [db.replication=sync, web.instances=3]
  - idea: Replace the replicas with a write-through cache.
    changes: ["caches.cache={ on-write: update, calls: [{ to: db }] }", "web.calls=[{ to: cache }]", db.replicas=0]
cold-cache:
  - idea: Fetch each key once, wait for it, and spread the fetches over replicas.
    changes: [cache.coalesce=true, "cache.calls=[{ to: db, read-from: any }]", db.replicas=2]
  - idea: Keep the popular keys in a second cache, and wait for the rest.
    changes: ["caches.front={ calls: [{ to: cache }] }", readers.calls.cache.to=front, cache.calls.db.timeout=5s]
write-load:
  - idea: Absorb the burst in a queue, and drain it into two shards.
    changes: ["queues.reports={ calls: [{ to: db }] }", ingest.calls.db.to=reports, db.shards=2]
  - idea: Make the devices wait, behind a connection pool that can't overflow either of two shards.
    changes: [devices.calls.ingest.timeout=10s, ingest.calls.db.pool=20, db.shards=2]
