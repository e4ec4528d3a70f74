cast:
  replica: { drawing: database, color: slate }
words:
  roles: { replica: "", 2 siblings: "", 3 siblings: "", client: "" }
  messages: { Get: "", Versions: "", Put: "", Stored: "", Replicate: "{text}" }
  cells: { cart: "" }
  requests: { add: adds an item, read: reads the cart }
  no-timers: true
