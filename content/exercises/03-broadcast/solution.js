const RETRY_MS = 200

export function init(node) {
  // `unacked` maps each neighbor to the values that it hasn't confirmed.
  const unacked = new Map(node.neighbors.map(peer => [peer, new Set()]))
  node.state = { seen: new Set(), unacked, retrying: false }
}

export function broadcast(node, msg) {
  learn(node, msg)
  node.reply(msg, { type: 'broadcast_ok' })
}

export function gossip(node, msg) {
  learn(node, msg)
  // Acknowledge duplicates too, in case the first acknowledgment was lost.
  node.reply(msg, { type: 'gossip_ok', message: msg.message })
}

export function gossip_ok(node, { src, message }) {
  node.state.unacked.get(src).delete(message)
}

export function retry(node) {
  node.state.retrying = false
  for (const [peer, messages] of node.state.unacked)
    for (const message of messages) offer(node, peer, message)
}

export function read(node, msg) {
  const messages = [...node.state.seen]
  node.reply(msg, { type: 'read_ok', messages })
}

function learn(node, { src, message }) {
  if (node.state.seen.has(message)) return
  node.state.seen.add(message)
  for (const peer of node.neighbors)
    if (peer !== src) offer(node, peer, message)
}

function offer(node, peer, message) {
  node.state.unacked.get(peer).add(message)
  node.send(peer, { type: 'gossip', message })
  // Setting a running timer restarts it, so steady traffic could put off the retry forever.
  if (!node.state.retrying) node.setTimer('retry', RETRY_MS)
  node.state.retrying = true
}
