// Paxos with the usual refinements: ballots are [round, node] pairs,
// a node calls its own acceptor directly, acceptors reject old
// ballots, and the decision is announced and remembered.

export function init(node) {
  const empty = { promised: [0, ''], vote: null }
  node.state = { ...(node.disk ?? empty), clients: [], phase: 0 }
  node.state.round = node.state.promised[0]
}

export function propose(node, msg) {
  const { state } = node
  state.clients.push(msg)
  if ('chosen' in state) decided(node, { value: state.chosen })
  else if (state.clients.length === 1) retry(node)
}

export function retry(node) {
  const { state } = node
  state.round = Math.max(state.round, state.promised[0]) + 1
  state.ballot = [state.round, node.id]
  state.best = null
  node.setTimer('retry', 200 + Math.floor(node.random() * 400))
  ask(node, 1, p1a, { type: 'p1a', ballot: state.ballot })
}

function ask(node, phase, handler, body) {
  Object.assign(node.state, { phase, heard: new Set() })
  handler(node, { ...body, src: node.id })
  for (const peer of node.peers) node.send(peer, body)
}

export function p1b(node, { src, ballot, vote }) {
  const { state } = node
  if (state.phase !== 1 || !same(ballot, state.ballot)) return
  if (vote && (!state.best || less(state.best.ballot, vote.ballot)))
    state.best = vote
  if (state.heard.add(src).size <= node.nodeIds.length / 2) return
  const { value } = state.best ?? state.clients[0]
  state.value = value
  ask(node, 2, p2a, { type: 'p2a', ballot: state.ballot, value })
}

export function p2b(node, { src, ballot }) {
  const { state } = node
  if (state.phase !== 2 || !same(ballot, state.ballot)) return
  if (state.heard.add(src).size <= node.nodeIds.length / 2) return
  const body = { type: 'decided', value: state.value }
  for (const peer of node.peers) node.send(peer, body)
  decided(node, body)
}

export function nack(node, { promised }) {
  node.state.round = Math.max(node.state.round, promised[0])
}

export function decided(node, { value }) {
  for (const request of node.state.clients)
    node.reply(request, { type: 'propose_ok', value })
  Object.assign(node.state, { chosen: value, clients: [], phase: 0 })
  node.clearTimer('retry')
}

export function p1a(node, { src, ballot }) {
  const { vote } = node.state
  if (admit(node, src, ballot, vote))
    answer(node, src, p1b, { type: 'p1b', ballot, vote })
}

export function p2a(node, { src, ballot, value }) {
  if (admit(node, src, ballot, { ballot, value }))
    answer(node, src, p2b, { type: 'p2b', ballot })
}

function admit(node, src, ballot, vote) {
  const { promised } = node.state
  if (less(ballot, promised)) {
    answer(node, src, nack, { type: 'nack', promised })
    return false
  }
  Object.assign(node.state, { promised: ballot, vote })
  node.persist({ promised: ballot, vote })
  return true
}

function answer(node, dest, handler, body) {
  if (dest === node.id) handler(node, { ...body, src: dest })
  else node.send(dest, body)
}

function less(a, b) {
  return a[0] === b[0] ? a[1] < b[1] : a[0] < b[0]
}

function same(a, b) {
  return a[0] === b[0] && a[1] === b[1]
}
