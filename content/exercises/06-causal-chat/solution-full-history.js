// Needs no clocks: each message carries everything its author has seen.

export function init(node) {
  node.state = { shown: [] }
}

export function post(node, msg) {
  chat(node, { texts: [msg.text] })
  for (const peer of node.peers)
    node.send(peer, { type: 'chat', texts: node.state.shown })
  node.reply(msg, { type: 'post_ok' })
}

export function chat(node, { texts }) {
  for (const text of texts) {
    if (node.state.shown.includes(text)) continue
    node.state.shown.push(text)
    node.emit({ type: 'show', text })
  }
}
