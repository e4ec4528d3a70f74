cast:
  server: { drawing: server, color: slate, volatile: true }
colors: { StartViewChange: slate, DoViewChange: slate, StartView: slate, PrepareOk: slate }
words:
  roles: { backup: "", changing: "", primary: "", client: "", waiting: "" }
  messages: { Request: "Order {value}", Reply: Done, Prepare: "Store {value}", PrepareOk: OK, StartViewChange: "View {value}", DoViewChange: My log, StartView: New log, GetState: "", NewState: Log, Recovery: Log?, View: "" }
  cells: { view: view, log: log }
  reasons: [compare-logs, latest-view, keep-own-log]
rules:
  Backup:
    - { id: store, text: Store the primary’s orders in sequence, cites: [prepare-ok] }
    - { id: change, text: "If the primary is silent, go to the next view", cites: [start-view-change] }
    - { id: report, text: Send my log to that view’s primary, cites: [do-view-change] }
    - id: recover
      text: After a restart, _
      cites: [recover, recovered, skip-recovery]
      knob: recover
      choices: { "on": recover the log first, "off": rejoin with an empty log }
  Primary:
    - { id: commit, text: Confirm an order once a majority has it, cites: [commit] }
    - id: start
      text: Start my view with _
      cites: [compare-logs, latest-view, keep-own-log, longest-log]
      knob: compare-logs
      choices: { "on": a majority’s newest log, "off": my own log }
    - { id: longest, text: Take the longest log to be the newest, indent: true, cites: [longest-log], when: { latest-view: "off" } }
    - { id: all, text: First wait for every server’s log, indent: true, cites: [compare-logs, latest-view], when: { all-logs: "on" } }
sandbox:
  clocks: Clocks only drive heartbeats and timeouts, so a fast one can replace a healthy leader but can’t lose an order.
  counts: [replica, replicas]
  sizes: [3, 4, 5, 6, 7]
  figures: { Logs: logs }
  about: The servers keep Ana’s orders in memory, and take turns as the primary. A crash erases a server’s log.
  requests:
    - { id: order, by: Ana, label: Order, run: append $, values: [figs, salt, oats, kale] }
  situations:
    - { title: The primary crashes, dare: third-primary, until: run }
    - { title: A majority has restarted, dare: stuck }
