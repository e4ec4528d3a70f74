cast:
  clients: { drawing: crowd, color: blue, name: Users, shows: [] }
  balancer: { drawing: balancer, color: violet, name: Balancer, shows: [] }
  service: { drawing: server, color: teal, name: "Server {n}", shows: [queued] }
  cache: { drawing: cache, color: violet, name: Cache, shows: [] }
  queue: { shows: [queued] }
  database: { drawing: database, color: slate, name: Database }
words:
  roles: { clients: "", balancer: "", service: "", queue: "", monitor: "", database: "", warm cache: "", cold cache: miss, failing: down, breaker open: "" }
  messages: { RouteHere: "" }
  cells: { queue: queued, load: load, memory: memory, takes: takes, workers: at once, retries: retries, result: result }
  no-timers: true
