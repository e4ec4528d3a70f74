// Causal broadcast with vector clocks (Birman, Schiper and
// Stephenson, 1991). `clock[id]` counts the posts shown from `id`.

export function init(node) {
  node.state = { clock: {}, held: [] }
  for (const id of node.nodeIds) node.state.clock[id] = 0
}

export function post(node, msg) {
  const { clock } = node.state
  clock[node.id] += 1
  node.emit({ type: 'show', text: msg.text })
  for (const peer of node.peers)
    node.send(peer, { type: 'chat', text: msg.text, clock })
  node.reply(msg, { type: 'post_ok' })
}

export function chat(node, msg) {
  const { state } = node
  state.held.push(msg)
  // Showing one post can release others, so keep looking.
  let next
  while ((next = state.held.find((m) => isReady(node, m)))) {
    state.clock[next.src] += 1
    node.emit({ type: 'show', text: next.text })
  }
  // Discard the posts just shown, along with any duplicates.
  state.held = state.held.filter(
    (m) => m.clock[m.src] > state.clock[m.src],
  )
}

// A post is ready if it's the next one from its author, and this
// node has shown everything else that the author had seen.
function isReady(node, { src, clock }) {
  const shown = node.state.clock
  return node.nodeIds.every((id) =>
    id === src ? clock[id] === shown[id] + 1 : clock[id] <= shown[id],
  )
}
