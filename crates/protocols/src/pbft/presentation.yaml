cast:
  client: { drawing: phone, shows: [] }
words:
  roles: { client: "", waiting: "", backup: "", primary: "", prepared: "", committed: "" }
  messages: { Pre-prepare: "{text}", View-change: New primary?, New-view: New view }
  cells: { log: "", votes: votes, commits: votes }
  reasons: [ignore, await-quorum, join-view-change]
rules:
  Honest server:
    - { id: vote, text: Vote for the primary’s first proposal only, cites: [prepare] }
    - { id: propose, text: "Pre-prepare: as this view’s primary, propose each request for the next slot. That’s my vote", cites: [pre-prepare] }
    - { id: prepare, text: "Prepare: vote only for the current primary’s first proposal for each slot in this view", cites: [prepare] }
    - id: quorum
      text: Sell once _ votes match
      cites: [commit, execute]
      knob: quorum
      choices: { "0": over two thirds of the, other: $ }
    - { id: commit, text: "Commit: once 2f + 1 votes (3 of 4) match that proposal, keep them as proof and send Commit to all", cites: [commit], when: { commit-phase: "on" }, safety: true }
    - { id: execute, text: "Then sell once 2f + 1 Commits match, in slot order, and only once per request", cites: [execute], when: { commit-phase: "on" }, safety: true }
    - { id: count, text: "Count each server once, and only for the same view, slot and request", safety: true }
    - { id: complain, text: "If a buyer waits too long, ask for a new primary", cites: [view-change] }
    - { id: join, text: Join in once two others have asked, cites: [join-view-change] }
    - { id: leave, text: "When asking, stop voting in the old view, and send my latest proof for each slot", cites: [view-change], safety: true }
    - { id: new-view, text: "The next primary in turn starts a view by forwarding those messages from 2f + 1 servers that asked for it", cites: [new-view], safety: true }
    - { id: keep, text: "In each slot, the request that they prove in the highest view counts as its first proposal. Gaps get no-ops", indent: true, cites: [new-view], safety: true }
    - { id: enter, text: "Vote in a new view only after checking those messages, and never return to an older view", indent: true, safety: true }
  Buyer:
    - id: trust
      text: Believe _
      cites: [accept-result]
      knob: matching-replies
      choices: { "on": two matching replies, "off": the first reply }
      safety: true
    - { id: distinct, text: "They must answer this request, and come from f + 1 different servers", indent: true, cites: [accept-result], when: { matching-replies: "on" }, safety: true }
sandbox:
  clocks: Clocks only decide when to resend and when to suspect the primary. Agreement never depends on them.
  figures: { Votes: tally }
  about: Kim keeps buying tickets from servers that vote on every sale. Pick a traitor in Settings.
  requests:
    - { id: buy, by: Kim, label: Buy, run: submit $, values: [jazz, rock, folk] }
  sizes: [4, 5, 6, 7]
  resized:
    - nodes: 5
      set: { quorum: "" }
      controls:
        - label: Traitor
          run: "honest S1\nhonest S2\n$"
          values: { None: honest S1, S1: lie S1 two-faced, S2: lie S2 two-faced }
        - label: Shortcut
          run: "tune quorum to 0\ntune matching-replies to on\n$"
          values: { None: tune quorum to 0, 2 votes: tune quorum to 2, 1 reply: tune matching-replies to off }
  situations:
    - { title: A lying primary, dare: fire-the-liar, until: run }
    - { title: A quorum that is too small, dare: disagree }
