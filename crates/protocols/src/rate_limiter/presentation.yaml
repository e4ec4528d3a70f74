words:
  roles: { client: "", balancer: "", server: "", store: "" }
  messages: { Request: Draw, error: "{value}", OK: OK, Take: Take 1, "yes": "Yes", "no": "No", Read: Read, Value: "{value} left", Write: "Set {value}", Decrement: "−1" }
  no-timers: true
  reasons: [spend, exhausted, overwrite, fall-back, reconnect]
rules:
  The limit:
    - id: burst
      text: Serve _, then refuse
      cites: [spend, exhausted]
      knob: burst
      choices: { "1": 1 request, other: $ requests }
      safety: true
    - id: algorithm
      text: To allow more, _
      cites: [replenish]
      knob: algorithm
      choices:
        fixed-window: reset the count in each window
        anchored-window: reset one window after the first request
        token-bucket: add tokens at a steady rate
    - { id: cap, text: "Stop when the bucket is full, so it never holds more than one burst", cites: [replenish], indent: true, when: { algorithm: token-bucket }, safety: true }
  Balancer:
    - id: routing
      text: Send each new _ to the next server
      cites: [route]
      knob: routing
      choices: { request: request, connection: connection, user: user }
  Each server:
    - id: scope
      text: Use _
      cites: [spend, ask-store]
      knob: scope
      choices: { local: a bucket of my own, split: my share of the bucket, shared: the bucket in Redis }
      safety: true
    - id: update
      text: To take a token, _
      cites: [ask-store, overwrite]
      when: { scope: shared }
      knob: update
      choices: { read-write: "read, check, send the new count", atomic: have Redis check and subtract, read-decrement: "read, check, send “subtract 1”" }
      safety: true
    - { id: atomic, text: "Redis refills by its own clock, checks and subtracts, all in one atomic step", cites: [spend], indent: true, when: { scope: shared, update: atomic }, safety: true }
    - { id: answer, text: "Serve if Redis says yes, ignoring answers about requests already decided", cites: [answer], when: { scope: shared, update: atomic }, safety: true }
    - id: fallback
      text: If Redis doesn’t answer, _
      cites: [fall-back]
      when: { scope: shared }
      knob: fallback
      choices: { open: serve (fail open), closed: refuse (fail closed), local: use a full local bucket, split: use a smaller local bucket }
    - { id: share, text: Divide both the size and the refill rate by the number of servers, cites: [fall-back], indent: true, when: { scope: shared, fallback: split }, safety: true }
sandbox:
  clocks: The bucket refills by Redis’s clock, so a fast one lets too many requests through.
  figures: { Tokens: limits }
  about: Each picture costs Bo a token, and tokens drip into a bucket that Redis keeps in memory.
  sizes: [2, 3, 4]
  situations:
    - { title: A burst of requests, dare: earn-a-token, until: run }
    - { title: Failing open, dare: no-limit, until: run }
