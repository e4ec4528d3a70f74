cast:
  browser: { drawing: phone, color: pink, shows: [page] }
  gateway: { drawing: server, color: blue, name: Web server, shows: [photos] }
  photo service: { drawing: server, color: amber, name: Photo server }
  new photo service: { drawing: server, color: amber, name: New server, hidden: true }
  user service: { drawing: server, color: violet, name: Likes server, hidden: true }
  database: { drawing: database, color: teal, name: Database, hidden: true }
  eavesdropper: { drawing: crowd, color: slate, name: Strangers, hidden: true }
words:
  roles: { client: "", spinner: "", web server: "", service: "", moved away: no photos, database: "", eavesdropper: "", absent: "" }
  messages:
    get page: Get page
    get: "Get photo {value}"
    get all: Get photos
    get likes: ""
    likes: ""
    photo: "Photo {text}"
    photos: Photos
    page: Page
    error: Error
    not here: Not here
    passes: Overheard
    find: ""
    found: ""
    register: ""
    look up: Which server?
    address: "{text}"
  cells: { page: page, photos: photos, address: address, pages: pages, token: token, likes: likes }
  no-timers: true
rules:
  Phone:
    - { id: token, text: Send the login token _, cites: [wait], knob: encryption, choices: { off: as plain text, on: encrypted }, safety: true }
    - id: fallback
      text: If there’s no reply, _
      cites: [wait, fall-back]
      knob: fall-back-after
      choices: { 0: never use plain text, other: resend it as plain text }
      indent: true
      safety: true
    - { id: resend, text: "But first, try encrypted once more", cites: [resend], when: { fall-back-after: 2 }, indent: true }
    - id: decode
      text: Read the likes in _
      cites: [decode]
      knob: byte-order
      choices: { same: the agreed byte order, other: my own byte order }
      safety: true
  Web server:
    - { id: fetch, text: Ask for the photos _, cites: [loop, batch], knob: batching, choices: { off: one by one, on: all at once } }
    - { id: address, text: Use the address from the last lookup, cites: [loop, batch, look-up], indent: true }
    - { id: refresh, text: Look the address up again regularly, cites: [look-up], unless: { address-lifetime: 0s }, indent: true }
    - id: wait
      text: Wait for a reply _
      cites: [loop, batch, time-out]
      knob: administrators
      choices: { 1: forever, other: until a timeout }
    - { id: match, text: "Match each reply to its request, and ignore late or repeated ones", indent: true, safety: true }
  Photo server:
    - id: send
      text: Send each photo _
      cites: [send-original]
      knob: photo-size
      choices: { 200000: shrunk to 0.2 MB, 400000: shrunk to 0.4 MB, 600000: shrunk to 0.6 MB, other: as it is }
sandbox:
  clocks: "Clocks are used for nothing: these calls have no timeouts, so a lost message means waiting forever."
  figures: { Requests: lanes }
  about: Ana keeps reloading a page of three photos. Drop one message, and see what happens to the page.
  requests:
    - { id: reload, by: Ana, label: Reload, run: load }
  situations:
    - { title: A lost reply, dare: hang }
    - { title: A distant photo server, dare: far-and-fast }
