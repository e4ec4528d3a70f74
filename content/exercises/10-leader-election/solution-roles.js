// Figure 2 of the Raft paper, with roles, refusals and heartbeat replies.

export function init(node) {
  const { term, votedFor } = node.disk ?? { term: 0, votedFor: null }
  node.state = { term, votedFor, role: 'follower', leader: null, votes: [] }
  arm(node)
}
function arm(node) {
  node.setTimer('timeout', 300 + Math.floor(node.random() * 300))
}
function save(node) {
  node.persist({ term: node.state.term, votedFor: node.state.votedFor })
}
function see(node, term) {
  const s = node.state
  if (term <= s.term) return
  if (s.role === 'leader') arm(node)
  Object.assign(s, { term, votedFor: null, role: 'follower', leader: null })
  save(node)
}
export function status(node, msg) {
  node.reply(msg, { type: 'status_ok', leader: node.state.leader })
}
export function timeout(node) {
  const s = node.state
  if (s.role === 'leader') return
  Object.assign(s, { term: s.term + 1, votedFor: node.id, role: 'candidate', leader: null, votes: [node.id] })
  save(node)
  node.emit({ type: 'vote', term: s.term, candidate: node.id })
  for (const p of node.peers) node.send(p, { type: 'ask', term: s.term })
  arm(node)
}
export function ask(node, msg) {
  const s = node.state
  see(node, msg.term)
  const granted = msg.term === s.term && (s.votedFor === null || s.votedFor === msg.src)
  if (granted) {
    s.votedFor = msg.src
    save(node)
    node.emit({ type: 'vote', term: s.term, candidate: msg.src })
    arm(node)
  }
  node.reply(msg, { type: 'answer', term: s.term, granted })
}
export function answer(node, msg) {
  const s = node.state
  see(node, msg.term)
  if (s.role !== 'candidate' || msg.term !== s.term || !msg.granted) return
  if (!s.votes.includes(msg.src)) s.votes.push(msg.src)
  if (s.votes.length * 2 <= node.nodeIds.length) return
  s.role = 'leader'
  s.leader = node.id
  node.emit({ type: 'leader', term: s.term })
  pulse(node)
}
export function pulse(node) {
  if (node.state.role !== 'leader') return
  for (const p of node.peers) node.send(p, { type: 'ping', term: node.state.term })
  node.setTimer('pulse', 100)
}
export function ping(node, msg) {
  const s = node.state
  see(node, msg.term)
  if (msg.term === s.term) {
    s.role = 'follower'
    s.leader = msg.src
    arm(node)
  }
  node.reply(msg, { type: 'pong', term: s.term })
}
export function pong(node, msg) {
  see(node, msg.term)
}
