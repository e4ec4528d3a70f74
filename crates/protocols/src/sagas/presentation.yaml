cast:
  orchestrator: { shows: [] }
words:
  roles: { orchestrator: "", service: "", customer: "" }
  messages: { Order: Order, Reserve: Reserve, Charge: Charge, Ship: Ship, Done: Done, Released: Done, Refunded: Done, Failed: Failed, Refund: Refund, Release: Release, Check: Any left?, InStock: "{text}" }
  cells: { in stock: lamps, Ana: Ana, shipped: shipped, history: "", log: log, sees: sees }
  no-timers: true
