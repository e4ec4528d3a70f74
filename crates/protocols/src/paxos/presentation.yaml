cast:
  proposer: { drawing: laptop, name: "Proposer {n}", shows: [] }
  acceptor: { drawing: server, color: slate, name: "Acceptor {n}", shows: [vote] }
colors: { Prepare: slate, Promise: amber }
words:
  roles: { acceptor: "", idle: "", preparing: "", proposing: "", preempted: "", informed: "" }
  messages: { Promise: "{detail}", Accept: "Accept {value}", Accepted: Vote }
  cells: { ballot: ballot, promised: promised, accepted: vote }
  requests: { propose: "wants {value}" }
  no-timers: true
  reasons: [promise, reject-prepare, keep-promise, break-promise, reject-promised, keep-first, propose-own, adopt-highest, adopt-lowest, ignore-accepted]
rules:
  Proposer:
    - id: prepare
      text: "Open a new ballot: _"
      cites: [prepare, retry-prepare]
      knob: thrifty
      choices: { on: get a majority’s promises, off: "ask all, await a majority" }
      safety: true
    - { id: unique, text: "Pick a higher number that only you may use, and save it to disk first", indent: true, cites: [prepare], safety: true }
    - { id: send, text: "Once a majority answers, send Accept", cites: [propose-own, adopt-highest], safety: true }
    - id: reported
      text: "If a vote is reported, _"
      cites: [adopt-highest, ignore-accepted]
      knob: adopt-highest
      choices: { on: propose its value, off: ignore it }
    - id: adopt
      text: Propose _
      cites: [adopt-highest, adopt-lowest, ignore-accepted]
      when: { adopt-highest: on }
      knob: adopts
      choices: { highest: the highest-ballot report, lowest: the lowest-ballot report, unanimous: a vote that all replies report }
      safety: true
    - { id: own, text: "If there is none, propose your own value", cites: [propose-own] }
    - { id: single, text: "Never propose a second value in the same ballot", safety: true }
    - { id: learn, text: "On a majority of votes, tell the user", cites: [stop-proposing], safety: true }
    - { id: count, text: "Count only replies to your current ballot, and each acceptor once", cites: [count-promise], safety: true }
  Acceptor:
    - { id: first, text: "Vote once, for the first claim to arrive", cites: [accept, keep-first] }
    - { id: promise, text: "On Prepare, promise and report your last vote", cites: [promise, reject-prepare], safety: true }
    - { id: refuse, text: "But refuse a Prepare whose ballot is below your promise", indent: true, safety: true }
    - { id: keep, text: "On Accept, vote unless that breaks a promise", cites: [accept, keep-promise] }
    - id: accept
      text: Vote if the ballot is _
      cites: [accept, keep-promise, break-promise, reject-promised]
      when: { keep-promise: on }
      knob: accepts
      choices: { from-promise: not below your promise, above-promise: above your promise, from-vote: not below your last vote }
    - { id: raise, text: "Record the ballot and its value, and raise your promise to that ballot", indent: true, cites: [accept], safety: true }
    - { id: any, text: "Vote in any ballot, despite your promise", cites: [accept, break-promise], when: { keep-promise: off } }
    - { id: memory, text: Keep everything in memory, cites: [start-acceptor], when: { persist-acceptor: off } }
    - id: save
      text: Before replying, save _
      cites: [persist-acceptor, recover-part]
      when: { persist-acceptor: on }
      knob: saves
      choices: { both: your vote and promise, vote: your vote, promise: your promise }
      safety: true
sandbox:
  clocks: Paxos needs clocks only to decide when to retry. No clock can make it choose two values.
  counts: [acceptor, acceptors]
  sizes: [3, 4, 5, 6, 7]
  figures: { Votes: tally }
  title: Nothing chosen yet
  about: Ana and Bo both want @sky. Claim it for one, and then for the other. A choice is final, so reset to play again.
  set: { thrifty: off, retry-min: 300ms, retry-max: 300ms }
  resized:
    - { nodes: 5, cast: { acceptor: { name: "A{n}" } }, layout: { map: { wide: [". P1 P2 .", A1 A2 A3 A4 A5], tall: [P1 P2, A1 A2 A3 A4 A5] } } }
    - { nodes: 6, layout: { map: { wide: [". P1 P2 .", A1 A2 A3 A4 A5 A6], tall: [P1 A1 P2, P1 A2 P2, A3 A4 A5 A6] } } }
    - { nodes: 7, layout: { map: { wide: [". P1 P2 .", A1 A2 A3 A4 A5 A6 A7], tall: [P1 A1 P2, P1 A2 P2, A3 A4 A5 A6 A7] } } }
  situations:
    - title: Dueling proposers
      about: Each new ballot cancels the one before it. Keep retrying in time, and nothing is ever chosen.
      dare: duel
    - title: Bo comes too late
      about: Ana has been chosen. Watch Bo find her vote, and propose her instead of himself.
      dare: adopt
      until: invoke P2
      then: [invoke P2 propose Bo]
    - title: Broken promises
      about: These acceptors don’t keep their promises, and two ballots are under way.
      dare: two-values
      until: run 42ms
