// Raft in the style of etcd: indexes start at 0, messages carry small batches
// and are pipelined, a new leader appends a no-op, and the
// number of applied entries is on disk.

const HEARTBEAT_MS = 150
const BATCH = 2

export function init(node) {
  node.state = { hard: node.disk ?? { term: 0, vote: null, terms: [], values: [], applied: 0 } }
  node.state.ballots = null
  node.state.progress = null
  node.state.clients = []
}

export function campaign(node, msg) {
  const { hard } = node.state
  enterTerm(node, hard.term + 1)
  hard.vote = node.id
  node.persist(hard)
  node.state.ballots = {}
  for (const peer of node.peers)
    send(node, peer, { type: 'solicit', length: hard.terms.length, lastTerm: hard.terms.at(-1) ?? 0 })
  node.reply(msg, { type: 'campaign_ok' })
}

export function solicit(node, msg) {
  const { hard } = node.state
  if (!admit(node, msg)) return
  const lastTerm = hard.terms.at(-1) ?? 0
  if (msg.lastTerm < lastTerm) return
  if (msg.lastTerm === lastTerm && msg.length < hard.terms.length) return
  if (hard.vote !== null) return
  hard.vote = msg.src
  node.persist(hard)
  send(node, msg.src, { type: 'grant' })
}

export function grant(node, msg) {
  const { state } = node
  if (!admit(node, msg) || !state.ballots) return
  state.ballots[msg.src] = true
  if (Object.keys(state.ballots).length < othersNeeded(node)) return
  state.ballots = null
  state.progress = {}
  for (const peer of node.peers) state.progress[peer] = { sent: state.hard.terms.length, acked: 0 }
  extend(node, null)
}

export function append(node, msg) {
  if (!node.state.progress) return node.reply(msg, { type: 'error', code: 11 })
  node.state.clients.push(msg)
  extend(node, msg.value)
}

function extend(node, value) {
  const { hard } = node.state
  hard.terms.push(hard.term)
  hard.values.push(value)
  node.persist(hard)
  tick(node)
}

export function tick(node) {
  if (!node.state.progress) return
  for (const peer of node.peers) sendBatch(node, peer)
  node.setTimer('tick', HEARTBEAT_MS)
}

function sendBatch(node, peer) {
  const { hard, progress } = node.state
  const start = progress[peer].sent
  const terms = hard.terms.slice(start, start + BATCH)
  const values = hard.values.slice(start, start + BATCH)
  progress[peer].sent += terms.length
  send(node, peer, { type: 'batch', start, before: hard.terms[start - 1], terms, values, commit: hard.applied })
}

export function batch(node, msg) {
  const { hard } = node.state
  if (!admit(node, msg)) return
  node.state.ballots = null
  if (msg.start > hard.terms.length || hard.terms[msg.start - 1] !== msg.before)
    return send(node, msg.src, { type: 'gap', from: Math.min(msg.start - 1, hard.terms.length) })
  for (let i = 0; i < msg.terms.length; i++) {
    const index = msg.start + i
    if (hard.terms[index] === msg.terms[i]) continue
    hard.terms.splice(index, Infinity, msg.terms[i])
    hard.values.splice(index, Infinity, msg.values[i])
    node.persist(hard)
  }
  const end = msg.start + msg.terms.length
  applyUpTo(node, Math.min(msg.commit, end))
  send(node, msg.src, { type: 'stored', end })
}

export function gap(node, msg) {
  if (!admit(node, msg) || !node.state.progress) return
  const follower = node.state.progress[msg.src]
  if (msg.from >= follower.sent) return
  follower.sent = Math.max(msg.from, follower.acked)
  sendBatch(node, msg.src)
}

export function stored(node, msg) {
  if (!admit(node, msg) || !node.state.progress) return
  const { hard, progress } = node.state
  const follower = progress[msg.src]
  if (msg.end > follower.acked) follower.acked = msg.end
  const acked = node.peers.map((peer) => progress[peer].acked).sort((a, b) => b - a)
  const end = acked[othersNeeded(node) - 1]
  if (hard.terms[end - 1] === hard.term) applyUpTo(node, end)
  if (follower.sent < hard.terms.length) sendBatch(node, msg.src)
}

export function outdated(node, msg) {
  admit(node, msg)
}

function applyUpTo(node, end) {
  const { state } = node
  const { hard } = state
  if (end <= hard.applied) return
  for (let index = hard.applied; index < end; index++) {
    const value = hard.values[index]
    if (value === null) continue
    node.emit({ type: 'apply', index, value })
    const client = state.clients.find((request) => request.value === value)
    if (client) node.reply(client, { type: 'append_ok', index })
    state.clients = state.clients.filter((request) => request !== client)
  }
  hard.applied = end
  node.persist(hard)
}

// Returns false if the message is from an earlier term, and tells its sender so.
function admit(node, { src, term }) {
  if (term > node.state.hard.term) enterTerm(node, term)
  if (term === node.state.hard.term) return true
  send(node, src, { type: 'outdated' })
  return false
}

function enterTerm(node, term) {
  const { state } = node
  state.hard.term = term
  state.hard.vote = null
  state.ballots = null
  state.progress = null
  node.persist(state.hard)
  // Code 13 says that the entry may or may not be committed.
  for (const client of state.clients.splice(0)) node.reply(client, { type: 'error', code: 13 })
}

function othersNeeded(node) {
  return Math.floor(node.nodeIds.length / 2)
}

function send(node, dest, body) {
  node.send(dest, { ...body, term: node.state.hard.term })
}
