// Anti-entropy: no acknowledgments, and a timer that never stops.
export function init(node) {
  node.state = { seen: new Set() }
  node.setTimer('tick', 200)
}

export function broadcast(node, msg) {
  node.state.seen.add(msg.message)
  node.reply(msg, { type: 'broadcast_ok' })
}

export function tick(node) {
  for (const peer of node.neighbors) node.send(peer, { type: 'sync', values: [...node.state.seen] })
  node.setTimer('tick', 200)
}

export function sync(node, { values }) {
  for (const value of values) node.state.seen.add(value)
}

export function read(node, msg) {
  const messages = [...node.state.seen]
  node.reply(msg, { type: 'read_ok', messages })
}
