cast:
  server: { shows: [] }
  registry: { drawing: database, color: violet, shows: [] }
  client: { shows: [] }
words:
  roles: { serving: "", deregistering: leaving, waiting: waiting, draining: draining, stopped: stopped, registry: "", client: "" }
  messages: { lookup: "video?", answer: "{text}", no server: No server, removed: "{text} left", request: Load, video: Video, reset: Cut off, refused: Refused, register: Register, deregister: Deregister, deregistered: OK }
  no-timers: true
  reasons: [reuse, honor-ttl, refuse, expire, relist, tombstone]
rules:
  Phone:
    - { id: look-up, text: "With no address cached, ask the registry", cites: [look-up] }
    - { id: keep, text: Cache its answer forever, cites: [cache, reuse], when: { honor-ttl: off } }
    - id: ttl
      text: Cache its answer for _
      cites: [cache, reuse, honor-ttl]
      when: { honor-ttl: on }
      knob: ttl
      choices: { 0s: that request only, other: $ }
      safety: true
    - { id: since, text: "Count that time from when I asked, not from when the answer came", when: { honor-ttl: on }, indent: true, safety: true }
    - { id: notify, text: Or until I’m told that the server left, cites: [invalidate], indent: true, when: { notify: on } }
  Registry:
    - { id: answer, text: Answer with the first server on my list, cites: [answer] }
    - { id: expire, text: Remove a server after 3 missed heartbeats, cites: [expire], when: { expire: on } }
    - id: relist
      text: On a heartbeat, _
      cites: [renew, relist]
      knob: relist
      choices: { on: list its sender, off: renew only a listed server }
    - id: tombstone
      text: Unless that process _
      cites: [tombstone]
      indent: true
      when: { tombstones: on }
      knob: tombstone-lifetime
      choices: { 0s: has deregistered, 5s: left in the last 5 s, other: left recently }
      safety: true
    - { id: process, text: "Tell a server’s processes apart, so that an old one can’t deregister a newer one", safety: true }
  To shut down:
    - id: first
      text: First, _
      cites: [first]
      unless: { first: stop }
      knob: first
      choices: { deregister: deregister, wait: wait out the TTL, drain: drain }
      safety: true
    - { id: confirm, text: "Stop my heartbeats, and keep asking until the registry confirms", when: { first: deregister }, indent: true, safety: true }
    - id: second
      text: Second, _
      cites: [second]
      unless: { second: stop }
      knob: second
      choices: { deregister: deregister, wait: wait out the TTL, drain: drain }
      safety: true
    - { id: margin, text: "Count from the confirmation, add a margin for requests in transit, and keep serving", when: { first: deregister, second: wait }, indent: true, safety: true }
    - id: third
      text: Third, _
      cites: [third]
      unless: { third: stop }
      knob: third
      choices: { deregister: deregister, wait: wait out the TTL, drain: drain }
      safety: true
    - { id: drain, text: "Close my port, and finish every open request", when: { third: drain }, indent: true }
    - { id: stop, text: Then stop, cites: [stop] }
sandbox:
  clocks: Clocks time the registrations, Ana’s cache and a server’s wait to shut down, which a fast clock cuts short.
  figures: { Addresses: locks }
  sizes: [2, 3]
  situations:
    - { title: The registry is down, dare: registry-outage, until: run }
    - { title: S1 can’t reach the registry, dare: drop-a-healthy-server, until: run }
