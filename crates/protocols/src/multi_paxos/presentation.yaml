cast:
  server: { drawing: server, color: slate }
colors: { Prepare: slate, Promise: slate, Accepted: slate }
words:
  roles: { follower: "", preparing: "", proposer: "", leader: "", client: "", waiting: "" }
  messages: { Request: "Order {value}", Reply: Done, Prepare: Prepare, Promise: "{detail}", Accept: "{text}", Accepted: OK, Rejected: "No", CatchUp: "", Chosen: Log }
  cells: { ballot: ballot, log: log }
  requests: { append: "takes an order for {value}" }
