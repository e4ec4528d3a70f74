// Raft's log replication (Ongaro and Ousterhout, 2014, §5.3 and §5.4).

const HEARTBEAT_MS = 200

// Entries are { term, value }. Indexes start at 1, so entry `i` is
// `log[i - 1]`, and `commit` is the number of committed entries.
export function init(node) {
  const saved = node.disk ?? { term: 0, votedFor: null, log: [] }
  node.state = { ...saved, role: 'follower', commit: 0, waiting: {} }
}

// The three rules

// May this node vote for a candidate whose log ends as described?
function isUpToDate(log, { lastIndex, lastTerm }) {
  // A majority holds each committed entry, so a candidate that lacks
  // one can't win (§5.4.1).
  const ownTerm = termAt(log, log.length)
  if (lastTerm !== ownTerm) return lastTerm > ownTerm
  return lastIndex >= log.length
}

// Returns a follower's log with the leader's entries added after
// `prevIndex`, or null to ask for earlier entries first.
function merge(log, { prevIndex, prevTerm, entries }) {
  if (termAt(log, prevIndex) !== prevTerm) return null
  // Truncate only on a conflict. This message may be an old one, and
  // the entries after it may already be committed (§5.3).
  const isKnown = (entry, i) =>
    termAt(log, prevIndex + i + 1) === entry.term
  if (entries.every(isKnown)) return log
  return [...log.slice(0, prevIndex), ...entries]
}

// May the leader commit the entry at `index`, and all before it, now
// that `copies` nodes have it?
function canCommit(node, index, copies) {
  // An entry from an earlier term can still be overwritten, even if a
  // majority has it (§5.4.2, Figure 8).
  const { log, term } = node.state
  if (termAt(log, index) !== term) return false
  return isMajority(node, copies)
}

// Elections

export function campaign(node, msg) {
  const { state } = node
  observeTerm(node, state.term + 1)
  state.role = 'candidate'
  state.votedFor = node.id
  state.votes = new Set([node.id])
  save(node)
  const { term, log } = state
  const lastIndex = log.length
  const lastTerm = termAt(log, lastIndex)
  for (const peer of node.peers)
    node.send(peer, { type: 'request_vote', term, lastIndex, lastTerm })
  node.reply(msg, { type: 'campaign_ok' })
}

export function request_vote(node, msg) {
  const { state } = node
  const granted =
    observeTerm(node, msg.term) &&
    (state.votedFor ?? msg.src) === msg.src &&
    isUpToDate(state.log, msg)
  if (granted) {
    state.votedFor = msg.src
    save(node)
  }
  node.reply(msg, { type: 'vote', term: state.term, granted })
}

export function vote(node, { src, term, granted }) {
  const { state } = node
  if (!observeTerm(node, term) || state.role !== 'candidate') return
  if (!granted || !isMajority(node, state.votes.add(src).size)) return
  state.role = 'leader'
  state.next = {}
  state.match = {}
  for (const peer of node.peers) {
    state.next[peer] = state.log.length + 1
    state.match[peer] = 0
  }
  heartbeat(node)
}

// Replication

export function append(node, msg) {
  const { role, term, log, waiting } = node.state
  if (role !== 'leader')
    return node.reply(msg, { type: 'error', code: 11 })
  log.push({ term, value: msg.value })
  waiting[msg.value] = msg
  save(node)
  heartbeat(node)
}

export function heartbeat(node) {
  for (const peer of node.peers) sendEntries(node, peer)
  node.setTimer('heartbeat', HEARTBEAT_MS)
}

function sendEntries(node, peer) {
  const { term, log, commit, next } = node.state
  const prevIndex = next[peer] - 1
  node.send(peer, {
    type: 'replicate',
    term,
    prevIndex,
    prevTerm: termAt(log, prevIndex),
    entries: log.slice(prevIndex),
    commit,
  })
}

export function replicate(node, msg) {
  const { state } = node
  const log = observeTerm(node, msg.term) && merge(state.log, msg)
  const { term } = state
  if (!log) return node.reply(msg, { type: 'rejected', term })
  state.log = log
  if (msg.entries.length > 0) save(node)
  const match = msg.prevIndex + msg.entries.length
  commitUpTo(node, Math.min(msg.commit, match))
  node.reply(msg, { type: 'replicated', term, match })
}

export function rejected(node, { src, term }) {
  const { state } = node
  if (!observeTerm(node, term) || state.role !== 'leader') return
  if (state.next[src] === 1) return
  state.next[src] -= 1
  sendEntries(node, src)
}

export function replicated(node, { src, term, match }) {
  const { state } = node
  if (!observeTerm(node, term) || state.role !== 'leader') return
  state.match[src] = Math.max(state.match[src], match)
  state.next[src] = state.match[src] + 1
  for (let index = state.log.length; index > state.commit; index--) {
    const peers = node.peers.filter((id) => state.match[id] >= index)
    if (canCommit(node, index, peers.length + 1)) commitUpTo(node, index)
  }
}

function commitUpTo(node, last) {
  const { state } = node
  while (state.commit < Math.min(last, state.log.length)) {
    const index = ++state.commit
    const { value } = state.log[index - 1]
    node.emit({ type: 'apply', index, value })
    const request = state.waiting[value]
    if (request) node.reply(request, { type: 'append_ok', index })
    delete state.waiting[value]
  }
}

// Helpers

// Steps down if `term` is newer. Returns false if it's out of date.
function observeTerm(node, term) {
  const { state } = node
  if (term > state.term) {
    Object.assign(state, { term, votedFor: null, role: 'follower' })
    node.clearTimer('heartbeat')
    save(node)
  }
  return term === state.term
}

// Returns 0 for index 0, and undefined past the end of the log.
function termAt(log, index) {
  return index === 0 ? 0 : log[index - 1]?.term
}

function isMajority(node, count) {
  return count > node.nodeIds.length / 2
}

function save(node) {
  const { term, votedFor, log } = node.state
  node.persist({ term, votedFor, log })
}
