// Paxos as in MIT's 6.824 pseudocode (np, na, va), with refusals and a `decided` message.

export function init(node) {
  const disk = node.disk ?? { np: 0, na: 0, va: null, n: 0 }
  node.state = { ...disk, seen: 0, phase: 'idle', oks: [], best: 0, v: null, clients: [], decided: null }
}
function save(node) {
  const { np, na, va, n } = node.state
  node.persist({ np, na, va, n })
}
function all(node, body) {
  for (const id of node.nodeIds) node.send(id, body)
}
function majority(node, src) {
  const { oks } = node.state
  if (!oks.includes(src)) oks.push(src)
  return oks.length > node.nodeIds.length / 2
}
export function propose(node, msg) {
  const s = node.state
  s.clients.push(msg)
  if (s.decided !== null) return decided(node, { v: s.decided })
  if (s.phase === 'idle') round(node)
}
export function round(node) {
  const s = node.state
  if (s.decided !== null) return
  const size = node.nodeIds.length
  s.n = (Math.floor(Math.max(s.n, s.np, s.seen) / size) + 1) * size + node.nodeIds.indexOf(node.id)
  Object.assign(s, { phase: 'prepare', oks: [], best: 0, v: s.clients[0].value })
  save(node)
  all(node, { type: 'prepare', n: s.n })
  node.setTimer('round', 150 + Math.floor(node.random() * 250))
}
export function prepare(node, msg) {
  const s = node.state
  if (msg.n <= s.np) return node.reply(msg, { type: 'refuse', np: s.np })
  s.np = msg.n
  save(node)
  node.reply(msg, { type: 'prepare_ok', n: msg.n, na: s.na, va: s.va })
}
export function prepare_ok(node, msg) {
  const s = node.state
  if (s.phase !== 'prepare' || msg.n !== s.n) return
  if (msg.na > s.best) Object.assign(s, { best: msg.na, v: msg.va })
  if (!majority(node, msg.src)) return
  Object.assign(s, { phase: 'accept', oks: [] })
  all(node, { type: 'accept', n: s.n, v: s.v })
}
export function accept(node, msg) {
  const s = node.state
  if (msg.n < s.np) return node.reply(msg, { type: 'refuse', np: s.np })
  Object.assign(s, { np: msg.n, na: msg.n, va: msg.v })
  save(node)
  node.reply(msg, { type: 'accept_ok', n: msg.n })
}
export function accept_ok(node, msg) {
  const s = node.state
  if (s.phase !== 'accept' || msg.n !== s.n) return
  if (!majority(node, msg.src)) return
  for (const p of node.peers) node.send(p, { type: 'decided', v: s.v })
  decided(node, { v: s.v })
}
export function refuse(node, msg) {
  node.state.seen = Math.max(node.state.seen, msg.np)
}
export function decided(node, { v }) {
  const s = node.state
  Object.assign(s, { decided: v, phase: 'done' })
  for (const c of s.clients) node.reply(c, { type: 'propose_ok', value: v })
  s.clients = []
}
