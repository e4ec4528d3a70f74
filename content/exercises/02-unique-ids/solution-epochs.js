// Writes to disk once per boot instead of once per ID.
export function init(node) {
  node.state = { epoch: (node.disk ?? 0) + 1, count: 0 }
  node.persist(node.state.epoch)
}

export function generate(node, msg) {
  node.reply(msg, { type: 'generate_ok', id: [node.id, node.state.epoch, node.state.count++] })
}
