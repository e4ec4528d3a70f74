// A grow-only counter (Shapiro et al., 2011). Each node counts its
// own additions, and replicas merge by taking the larger count.

export function init(node) {
  node.state = { counts: {} }
  for (const id of node.nodeIds) node.state.counts[id] = 0
  node.setTimer('gossip', 300)
}

export function add(node, msg) {
  node.state.counts[node.id] += msg.delta
  node.reply(msg, { type: 'add_ok' })
}

export function read(node, msg) {
  const counts = Object.values(node.state.counts)
  const value = counts.reduce((sum, count) => sum + count, 0)
  node.reply(msg, { type: 'read_ok', value })
}

// Each round repeats everything, so lost messages don't matter.
export function gossip(node) {
  for (const peer of node.peers)
    node.send(peer, { type: 'merge', counts: node.state.counts })
  node.setTimer('gossip', 300)
}

// Taking the maximum is idempotent and commutative, so duplicated
// and reordered messages don't matter either.
export function merge(node, msg) {
  const { counts } = node.state
  for (const id of node.nodeIds)
    counts[id] = Math.max(counts[id], msg.counts[id])
}
