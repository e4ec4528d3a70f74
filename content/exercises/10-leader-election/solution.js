// Raft's leader election (Ongaro and Ousterhout, 2014, §5.2). Any two
// majorities overlap, and each node votes only once per term.

const HEARTBEAT_MS = 150

export function init(node) {
  // A node that forgot its vote could vote twice in one term.
  const { term, votedFor } = node.disk ?? { term: 0, votedFor: null }
  node.state = { term, votedFor, leader: null, votes: new Set() }
  resetElectionTimer(node)
}

export function status(node, msg) {
  node.reply(msg, { type: 'status_ok', leader: node.state.leader })
}

export function election(node) {
  const term = node.state.term + 1
  observeTerm(node, term)
  voteFor(node, node.id)
  node.state.votes.add(node.id)
  for (const peer of node.peers)
    node.send(peer, { type: 'request_vote', term })
}

export function request_vote(node, { src, term }) {
  const { state } = node
  observeTerm(node, term)
  if (term < state.term) return
  if (state.votedFor !== null && state.votedFor !== src) return
  voteFor(node, src)
  node.send(src, { type: 'vote', term })
}

export function vote(node, { src, term }) {
  const { state } = node
  // A vote from an earlier term says nothing about this one.
  if (term !== state.term) return
  if (state.leader !== null) return
  state.votes.add(src)
  if (state.votes.size <= node.nodeIds.length / 2) return
  state.leader = node.id
  node.emit({ type: 'leader', term: state.term })
  node.clearTimer('election')
  beat(node)
}

export function beat(node) {
  const { leader, term } = node.state
  if (leader !== node.id) return
  for (const peer of node.peers)
    node.send(peer, { type: 'heartbeat', term })
  node.setTimer('beat', HEARTBEAT_MS)
}

export function heartbeat(node, { src, term }) {
  observeTerm(node, term)
  if (term < node.state.term) return
  node.state.leader = src
  resetElectionTimer(node)
}

// Moves to a newer term, as a follower that hasn't voted yet.
function observeTerm(node, term) {
  if (term <= node.state.term) return
  node.state.term = term
  node.state.votedFor = null
  node.state.leader = null
  node.state.votes = new Set()
  resetElectionTimer(node)
}

function voteFor(node, candidate) {
  const { term } = node.state
  node.state.votedFor = candidate
  node.persist({ term, votedFor: candidate })
  node.emit({ type: 'vote', term, candidate })
}

// Random timeouts make it unlikely that two candidates keep tying.
function resetElectionTimer(node) {
  node.setTimer('election', 400 + Math.floor(node.random() * 400))
}
