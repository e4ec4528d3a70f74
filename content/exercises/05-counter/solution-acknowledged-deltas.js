// An operation-based counter: each addition has an ID and is resent
// until every peer has acknowledged it.

export function init(node) {
  node.state = { deltas: new Map(), unacked: [] }
}

export function add(node, msg) {
  const { deltas, unacked } = node.state
  const id = `${node.id}-${deltas.size}`
  deltas.set(id, msg.delta)
  for (const peer of node.peers) unacked.push({ peer, id })
  resend(node)
  node.reply(msg, { type: 'add_ok' })
}

export function resend(node) {
  const { deltas, unacked } = node.state
  for (const { peer, id } of unacked)
    node.send(peer, { type: 'added', id, delta: deltas.get(id) })
  if (unacked.length > 0) node.setTimer('resend', 500)
}

export function added(node, msg) {
  node.state.deltas.set(msg.id, msg.delta)
  node.reply(msg, { type: 'added_ok', id: msg.id })
}

export function added_ok(node, { src, id }) {
  node.state.unacked = node.state.unacked.filter(
    (entry) => entry.peer !== src || entry.id !== id,
  )
}

export function read(node, msg) {
  let value = 0
  for (const delta of node.state.deltas.values()) value += delta
  node.reply(msg, { type: 'read_ok', value })
}
