words:
  roles: { peer: "" }
  messages: { Query: question, QueryHit: answer }
  no-timers: true
