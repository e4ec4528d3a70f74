// Retries with exponential backoff from 100 ms, without a cap.

export function init(node) {
  node.state = { seen: [], nextId: 0, calls: {} }
}
function call(node, dest, message) {
  const id = ++node.state.nextId
  node.state.calls[id] = { dest, message, tries: 0 }
  resend(node, id)
}
export function resend(node, id) {
  const c = node.state.calls[id]
  if (!c) return
  c.tries++
  node.send(c.dest, { type: 'broadcast', message: c.message, msg_id: id })
  node.setTimer('resend', 100 * 2 ** (c.tries - 1), id)
}
export function broadcast(node, msg) {
  node.reply(msg, { type: 'broadcast_ok' })
  if (node.state.seen.includes(msg.message)) return
  node.state.seen.push(msg.message)
  for (const n of node.neighbors) if (n !== msg.src) call(node, n, msg.message)
}
export function broadcast_ok(node, msg) {
  delete node.state.calls[msg.in_reply_to]
}
export function read(node, msg) {
  node.reply(msg, { type: 'read_ok', messages: node.state.seen })
}
