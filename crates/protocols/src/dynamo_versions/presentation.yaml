cast:
  replica: { drawing: database, color: slate }
words:
  roles: { replica: "", 2 siblings: "", 3 siblings: "", client: "" }
  messages: { Get: "", Versions: "", Put: "", Stored: "", Replicate: "{text}" }
  cells: { cart: "" }
  requests: { add: adds an item, read: reads the cart }
  no-timers: true
rules:
  Shopping app:
    - { id: add, text: "Read the cart, add the item, and write it back", cites: [read, add] }
    - { id: pool, text: "Given siblings, pool their items", cites: [add, merge], safety: true }
    - id: join
      text: To merge clocks, _
      cites: [add, merge]
      knob: join
      choices: { sum: add up each column, max: take each column’s highest, largest: take the one with more writes }
      safety: true
    - { id: context, text: Send the merged clock of what I read along with the write, safety: true }
  Each server:
    - { id: count, text: "On a write, add 1 to my own counter", cites: [coordinate, truncate], safety: true }
    - { id: clock, text: "Give the new version the app’s clock, with my counter in my column", indent: true, safety: true }
    - { id: dot, text: Also note in the version what the app’s clock had in my column, when: { dots: on }, indent: true, safety: true }
    - { id: repeat, text: Never count the same request twice, indent: true, safety: true }
    - { id: disk, text: Save my counter and versions to disk before sending anything, safety: true }
    - { id: truncate, text: Drop the other counter, cites: [truncate], when: { max-clock-size: 1 }, indent: true }
    - { id: share, text: Send the cart to the other server, cites: [coordinate, truncate] }
    - { id: all, text: "Always send every sibling with its clock, to servers and apps alike", indent: true, safety: true }
    - id: pick
      text: Of two carts, keep only _
      cites: [pick-winner]
      unless: { conflicts: siblings }
      knob: conflicts
      choices: { latest: the later one, most-writes: the one with more writes }
    - id: replace
      text: A version wins if it’s _
      cites: [supersede, obsolete]
      when: { conflicts: siblings }
      knob: comparison
      choices: { at-least: ahead or tied in every column, strict: higher in every column, total: higher in total }
      safety: true
    - { id: same-server, text: "If one server wrote both, the winner’s noted count must also reach the loser’s counter", when: { dots: on, conflicts: siblings }, indent: true, safety: true }
    - { id: both, text: "If neither wins, keep both", cites: [dots], when: { conflicts: siblings }, safety: true }
sandbox:
  clocks: Vector clocks count writes. The time of day only picks a counter to drop, or the winner if the latest write wins.
  figures: { Versions: vectors }
  about: Ana and Bo share a cart. Add an item for each at once, and compare the versions’ vector clocks.
  requests:
    - { id: ana-adds, by: Ana, label: Add item, run: add $ at Oslo, values: [milk, tea, eggs] }
    - { id: bo-adds, by: Bo, label: Add item, run: add $ at Rome, values: [rice, jam, bread] }
  counts: [replica, replicas]
  sizes: [2, 3, 4]
  resized:
    - { nodes: 3, set: { name-Sz: Lima }, cast: { Lima: { color: teal } } }
    - { nodes: 4, set: { name-S4: Quito }, cast: { Quito: { color: amber } } }
  situations:
    - { title: Two siblings, dare: merge, until: invoke Ana add tea }
    - { title: The latest write wins, dare: lose-a-write, until: run }
