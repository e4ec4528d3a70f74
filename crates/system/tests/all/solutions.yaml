# Designs that pass each problem, as changes to its starting design. Only the tests read this file, so that the site
# doesn't ship the answers to homework.
launch-day:
  - idea: Bound the database's queue, so that excess requests fail at once.
    changes: [db.queue.limit=10, web.instances=1, visitors.calls.web.retries=0]
  - idea: Admit only what the database can take, with a rate limit at the front.
    changes:
      - "balancers.gate={ rate-limit: 85, burst: 5, calls: [{ to: web }] }"
      - "visitors.calls=[{ to: gate, timeout: 1s }]"
hot-key:
  - idea: Cache the popular keys.
    changes: ["caches.cache={ calls: [{ to: db }] }", web.calls.db.to=cache, db.shards=1]
  - idea: Replicate instead of sharding, so that every machine can serve the hot key.
    changes: [db.shards=1, db.replicas=4, "web.calls=[{ to: db, read-from: any, balancing: least-loaded }]"]
slow-dependency:
  - idea: Give up on recommendations after a short timeout.
    changes: [web.calls.recs.optional=true, web.calls.recs.timeout=40ms]
  - idea: Stop calling with a circuit breaker, so that a generous timeout ties up few workers.
    changes: ["web.calls.recs={ to: recs, only: [home], optional: true, timeout: 150ms, breaker: 3 }"]
lost-zone:
  - idea: Route around the zone with health checks, and fail over to one of two semi-synchronous replicas.
    changes: [customers.calls.web.health-check=200ms, db.replicas=2, db.replication=semi-sync, db.failover=600ms]
  - idea: Retry idempotent requests on another instance, and fail over to one synchronous replica.
    changes: [customers.calls.web.retries=3, db.idempotent=true, db.replication=sync, db.failover=1s]
flash-sale:
  - idea: Put the orders in a queue with a single worker.
    changes: ["queues.orders={ workers: 1, calls: [{ to: db }] }", "web.calls=[{ to: orders }]"]
  - idea: Send every order through one connection, so that they take turns.
    changes: [web.instances=1, "web.calls=[{ to: db, pool: 1 }]"]
read-your-writes:
  - idea: Acknowledge a write only once every replica has it.
    changes: [db.replication=sync]
  - idea: Replace the replicas with a write-through cache.
    changes: ["caches.cache={ on-write: update, calls: [{ to: db }] }", "web.calls=[{ to: cache }]", db.replicas=0]
cold-cache:
  - idea: Coalesce the misses for each key into one fetch, and wait for it.
    changes: [cache.coalesce=true, cache.calls.db.timeout=5s]
  - idea: Bound the database's queue, so that every fetch it accepts finishes in time.
    changes: [db.queue.limit=5]
write-load:
  - idea: Shard the database.
    changes: [db.shards=4]
  - idea: Absorb the burst in a queue.
    changes: ["queues.reports={ workers: 2, calls: [{ to: db }] }", ingest.calls.db.to=reports]
