cast:
  server: { drawing: server, color: slate }
colors: { Prepare: slate, Promise: slate, Accepted: slate }
words:
  roles: { follower: "", preparing: "", proposer: "", leader: "", client: "", waiting: "" }
  messages: { Request: "Order {value}", Reply: Done, Prepare: Prepare, Promise: "{detail}", Accept: "{text}", Accepted: OK, Rejected: "No", CatchUp: "", Chosen: Log }
  cells: { ballot: ballot, log: log }
  requests: { append: "takes an order for {value}" }
  reasons: [keep-promise, fill-gaps, adopt-highest, count-vote]
rules:
  Leader:
    - id: prepare
      text: Send Prepare _
      cites: [prepare]
      knob: stable-leader
      choices: { "off": for each slot, "on": "once, for all free slots" }
      safety: true
    - { id: cover, text: "Include every slot that I don’t know to be chosen, even if it holds an order", indent: true, when: { stable-leader: "on" }, safety: true }
    - { id: unique, text: "Pick a higher ballot that only I may use, and save it to disk first", indent: true, cites: [prepare], safety: true }
    - { id: majority, text: "Wait until a majority of the servers has promised this ballot", safety: true }
    - id: adopt
      text: _ each slot’s highest-ballot order in the replies
      indent: true
      cites: [adopt-highest, ignore-votes, fill-gaps]
      knob: adopt-highest
      choices: { "on": Keep, "off": Blank out }
      safety: true
    - id: gaps
      text: In a gap between them, put _
      indent: true
      cites: [fill-gaps, adopt-highest]
      unless: { close-gaps: "on" }
      knob: fill-gaps
      choices: { "off": nothing, "on": a blank “no-op” }
    - { id: close, text: Move them up to close any gap, indent: true, cites: [adopt-highest], when: { close-gaps: "on" } }
    - { id: repropose, text: "Send Accept for all of those slots, in my own ballot", indent: true, safety: true }
    - { id: propose, text: Send Accept for the next free slot, cites: [propose] }
    - { id: single, text: "Never propose two orders for one slot in the same ballot", indent: true, cites: [propose], safety: true }
    - { id: chosen, text: "An order is chosen once a majority has accepted it for that slot in my ballot", cites: [execute], safety: true }
    - { id: execute, text: "Confirm chosen orders, never skipping a slot", cites: [execute], safety: true }
  Every server:
    - { id: promise, text: "On Prepare, promise and report my orders", cites: [promise], safety: true }
    - { id: accept, text: "On Accept, store the order", cites: [accept] }
    - { id: refuse, text: Refuse a ballot below my promise, cites: [keep-promise], safety: true }
    - { id: raise, text: "On any message with a higher ballot, raise my promise and stop leading", safety: true }
    - { id: save, text: "Save my promise, my orders and their ballots to disk before replying or counting myself", safety: true }
    - { id: follow, text: "When the leader confirms a slot, use my copy only if it’s from that ballot, or else fetch it", safety: true }
    - { id: once, text: "Execute slots in order, and ignore a retry of an order that has already run", cites: [execute], safety: true }
sandbox:
  clocks: Clocks only drive heartbeats and timeouts, so a fast one can replace a healthy leader but can’t lose an order.
  sizes: [3, 4, 5, 6, 7]
  figures: { Logs: logs }
  about: Ana keeps sending orders, and the leader gets each one chosen for a slot of the log. Crash it.
  requests:
    - { id: order, by: C1, label: Order, run: append $, values: [figs, salt, oats, kale] }
  situations:
    - { title: The leader crashes, dare: new-leader, until: run }
    - { title: A leader in the minority, dare: two-leaders }
