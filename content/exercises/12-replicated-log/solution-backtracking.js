// Raft in the style of MIT's 6.824, with a dummy entry 0 and backtracking by a term at a time.

const BEAT = 100
export function init(node) {
  const disk = node.disk ?? { term: 0, votedFor: null, log: [{ term: 0 }] }
  node.state = { ...disk, role: 'follower', commit: 0, applied: 0, votes: [], next: {}, match: {}, clients: {} }
}
function save(node) {
  const { term, votedFor, log } = node.state
  node.persist({ term, votedFor, log })
}
function see(node, term) {
  const s = node.state
  if (term <= s.term) return
  Object.assign(s, { term, votedFor: null, role: 'follower' })
  save(node)
}
export function campaign(node, msg) {
  const s = node.state
  Object.assign(s, { term: s.term + 1, votedFor: node.id, role: 'candidate', votes: [node.id] })
  save(node)
  const last = s.log.length - 1
  for (const p of node.peers) node.send(p, { type: 'ask', term: s.term, last, lastTerm: s.log[last].term })
  node.reply(msg, { type: 'campaign_ok' })
}
export function ask(node, msg) {
  const s = node.state
  see(node, msg.term)
  const last = s.log.length - 1
  const mine = s.log[last].term
  const fresh = msg.lastTerm > mine || (msg.lastTerm === mine && msg.last >= last)
  const granted = msg.term === s.term && fresh && (s.votedFor === null || s.votedFor === msg.src)
  if (granted) {
    s.votedFor = msg.src
    save(node)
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
  for (const p of node.peers) {
    s.next[p] = s.log.length
    s.match[p] = 0
  }
  beat(node)
}
export function append(node, msg) {
  const s = node.state
  if (s.role !== 'leader') return node.reply(msg, { type: 'error', code: 11 })
  s.log.push({ term: s.term, value: msg.value })
  s.clients[msg.value] = msg
  save(node)
  for (const p of node.peers) push(node, p)
}
export function beat(node) {
  if (node.state.role !== 'leader') return
  for (const p of node.peers) push(node, p)
  node.setTimer('beat', BEAT)
}
function push(node, p) {
  const s = node.state
  const prev = s.next[p] - 1
  node.send(p, { type: 'entries', term: s.term, prev, prevTerm: s.log[prev].term, list: s.log.slice(prev + 1), commit: s.commit })
}
export function entries(node, msg) {
  const s = node.state
  see(node, msg.term)
  const no = (hint) => node.reply(msg, { type: 'result', term: s.term, sent: msg.term, ok: false, hint })
  if (msg.term < s.term) return no(1)
  s.role = 'follower'
  if (msg.prev >= s.log.length) return no(s.log.length)
  if (s.log[msg.prev].term !== msg.prevTerm) return no(s.log.findIndex((e) => e.term === s.log[msg.prev].term))
  msg.list.forEach((e, k) => {
    const i = msg.prev + 1 + k
    if (i < s.log.length && s.log[i].term !== e.term) s.log.length = i
    if (i >= s.log.length) s.log.push(e)
  })
  if (msg.list.length) save(node)
  const upTo = msg.prev + msg.list.length
  s.commit = Math.max(s.commit, Math.min(msg.commit, upTo))
  applyAll(node)
  node.reply(msg, { type: 'result', term: s.term, sent: msg.term, ok: true, upTo })
}
export function result(node, msg) {
  const s = node.state
  see(node, msg.term)
  if (s.role !== 'leader' || msg.sent !== s.term) return
  if (!msg.ok) {
    s.next[msg.src] = Math.max(1, Math.min(msg.hint, s.next[msg.src]))
    return push(node, msg.src)
  }
  s.match[msg.src] = Math.max(s.match[msg.src], msg.upTo)
  s.next[msg.src] = s.match[msg.src] + 1
  const sorted = [s.log.length - 1, ...Object.values(s.match)].sort((a, b) => a - b)
  const n = sorted[Math.floor((sorted.length - 1) / 2)]
  if (n > s.commit && s.log[n].term === s.term) s.commit = n
  applyAll(node)
}
function applyAll(node) {
  const s = node.state
  while (s.applied < s.commit) {
    const index = ++s.applied
    const { value } = s.log[index]
    if (value === undefined) continue
    node.emit({ type: 'apply', index, value })
    if (s.clients[value]) node.reply(s.clients[value], { type: 'append_ok', index })
    delete s.clients[value]
  }
}
