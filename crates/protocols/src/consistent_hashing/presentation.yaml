cast:
  server: { shows: [] }
words:
  roles: { server: "", spare: "" }
  messages: { Ring: "", RingReply: "", Offer: "", Ack: "", Transfer: "{text}", Get: "", Found: "", Miss: "" }
  no-timers: true
