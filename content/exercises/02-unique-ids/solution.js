export function init(node) {
  node.state = { count: node.disk ?? 0 }
}

export function generate(node, msg) {
  node.state.count += 1
  // The reply waits for the write, so a client never sees a count that a crash could undo.
  node.persist(node.state.count)
  node.reply(msg, { type: 'generate_ok', id: `${node.id}-${node.state.count}` })
}
