// Elections in the style of etcd: one timer counts ticks, a node polls the
// others before it starts a new term (Ongaro's thesis, §9.6), and a leader
// that loses its majority steps down (§6.2).

const TICK_MS = 100
const ELECTION_TICKS = 4

export function init(node) {
  node.state = { term: 0, vote: null, ...node.disk }
  become(node, 'follower', null)
  node.setTimer('tick', TICK_MS)
}

export function status(node, msg) {
  node.reply(msg, { type: 'status_ok', leader: node.state.leader })
}

export function tick(node) {
  const { state } = node
  node.setTimer('tick', TICK_MS)
  state.ticksLeft -= 1
  if (state.role === 'leader') {
    broadcast(node, { type: 'heartbeat', term: state.term })
    if (state.ticksLeft > 0) return
    if (hasMajority(node)) become(node, 'leader', node.id)
    else become(node, 'follower', null)
  } else if (state.ticksLeft <= 0) {
    become(node, 'polling', null)
    broadcast(node, { type: 'poll', term: state.term })
  }
}

export function poll(node, { src, term }) {
  const { state } = node
  if (!isCurrent(node, term)) node.send(src, { type: 'outdated', term: state.term })
  else if (state.leader === null) node.send(src, { type: 'poll_ok', term })
}

export function poll_ok(node, { src, term }) {
  const { state } = node
  if (!count(node, 'polling', src, term)) return
  state.term += 1
  become(node, 'candidate', null)
  castVote(node, node.id)
  broadcast(node, { type: 'solicit', term: state.term })
}

export function solicit(node, { src, term }) {
  if (!isCurrent(node, term)) return
  if (node.state.vote !== null) return
  castVote(node, src)
  become(node, 'follower', null)
  node.send(src, { type: 'grant', term })
}

export function grant(node, { src, term }) {
  if (!count(node, 'candidate', src, term)) return
  become(node, 'leader', node.id)
  node.emit({ type: 'leader', term })
}

export function heartbeat(node, { src, term }) {
  if (!isCurrent(node, term)) return node.send(src, { type: 'outdated', term: node.state.term })
  become(node, 'follower', src)
  node.send(src, { type: 'heartbeat_ok', term })
}

export function heartbeat_ok(node, { src, term }) {
  count(node, 'leader', src, term)
}

export function outdated(node, { term }) {
  isCurrent(node, term)
}

// Counts an answer if it's for this role and term. Returns true if there's a majority.
function count(node, role, src, term) {
  const { state } = node
  if (state.role !== role || term !== state.term) return false
  state.heard[src] = true
  return hasMajority(node)
}

function hasMajority(node) {
  return Object.keys(node.state.heard).length >= Math.floor(node.nodeIds.length / 2) + 1
}

function isCurrent(node, term) {
  const { state } = node
  if (term > state.term) {
    state.term = term
    state.vote = null
    become(node, 'follower', null)
  }
  return term === state.term
}

function become(node, role, leader) {
  const ticksLeft = ELECTION_TICKS + Math.floor(node.random() * ELECTION_TICKS)
  Object.assign(node.state, { role, leader, ticksLeft, heard: { [node.id]: true } })
}

function castVote(node, candidate) {
  const { term } = node.state
  node.state.vote = candidate
  node.persist({ term, vote: candidate })
  node.emit({ type: 'vote', term, candidate })
}

function broadcast(node, body) {
  for (const peer of node.peers) node.send(peer, body)
}
