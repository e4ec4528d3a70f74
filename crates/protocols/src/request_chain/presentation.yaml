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
  cells: { page: page, photos: photos, address: calls, pages: pages, token: token, likes: likes }
  no-timers: true
