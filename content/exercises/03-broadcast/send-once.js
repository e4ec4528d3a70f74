export function init(node) {
  node.state = { seen: new Set() }
}

export function broadcast(node, msg) {
  gossip(node, msg)
  node.reply(msg, { type: 'broadcast_ok' })
}

export function gossip(node, { message }) {
  if (node.state.seen.has(message)) return
  node.state.seen.add(message)
  for (const peer of node.neighbors)
    node.send(peer, { type: 'gossip', message })
}

export function read(node, msg) {
  const messages = [...node.state.seen]
  node.reply(msg, { type: 'read_ok', messages })
}
