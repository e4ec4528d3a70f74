// Single-decree Paxos (Lamport, "Paxos Made Simple", 2001, §2.2).
// Every node is both a proposer and an acceptor.

export function init(node) {
  // `accepted` is null or { ballot, value }.
  const empty = { ballot: 0, promised: 0, accepted: null }
  node.state = { ...(node.disk ?? empty), round: null, waiting: [] }
}

// The proposer

export function propose(node, msg) {
  node.state.waiting.push(msg)
  if (node.state.round === null) start(node)
}

// Starts a round with a ballot that no other node can use.
export function start(node) {
  const { state, nodeIds } = node
  const highest = Math.max(state.ballot, state.promised)
  const base = (Math.floor(highest / 10) + 1) * 10
  state.ballot = base + nodeIds.indexOf(node.id)
  state.round = { promises: {}, value: null, accepts: new Set() }
  save(node)
  sendToAll(node, { type: 'prepare', ballot: state.ballot })
  // A random delay keeps rivals from interrupting each other forever.
  node.setTimer('start', 300 + Math.floor(node.random() * 300))
}

export function promise(node, { src, ballot, accepted }) {
  const { round, waiting } = node.state
  if (!round || ballot !== node.state.ballot) return
  if (round.value !== null) return
  round.promises[src] = accepted
  const reports = Object.values(round.promises)
  if (!isMajority(node, reports.length)) return
  round.value = pickValue(reports, waiting[0].value)
  sendToAll(node, { type: 'accept', ballot, value: round.value })
}

// `reports` holds what each acceptor in a majority has accepted.
function pickValue(reports, ownValue) {
  // If any value has been chosen, the highest ballot carries it.
  const accepted = reports.filter((report) => report !== null)
  accepted.sort((a, b) => b.ballot - a.ballot)
  return accepted[0]?.value ?? ownValue
}

export function accept_ok(node, { src, ballot }) {
  const { round, waiting } = node.state
  if (!round || ballot !== node.state.ballot) return
  if (!isMajority(node, round.accepts.add(src).size)) return
  for (const request of waiting)
    node.reply(request, { type: 'propose_ok', value: round.value })
  node.state.waiting = []
  node.state.round = null
  node.clearTimer('start')
}

// The acceptor

export function prepare(node, { src, ballot }) {
  const { state } = node
  if (ballot < state.promised) return
  state.promised = ballot
  save(node)
  node.send(src, { type: 'promise', ballot, accepted: state.accepted })
}

export function accept(node, { src, ballot, value }) {
  const { state } = node
  if (ballot < state.promised) return
  // Accepting is a promise too: this ballot's prepare may be lost.
  state.promised = ballot
  state.accepted = { ballot, value }
  save(node)
  node.send(src, { type: 'accept_ok', ballot })
}

function save(node) {
  const { ballot, promised, accepted } = node.state
  node.persist({ ballot, promised, accepted })
}

function isMajority(node, count) {
  return count > node.nodeIds.length / 2
}

function sendToAll(node, body) {
  for (const id of node.nodeIds) node.send(id, body)
}
