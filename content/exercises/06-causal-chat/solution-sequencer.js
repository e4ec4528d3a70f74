// One node puts all posts in a single order, which respects causality
// as long as it takes each author's posts in the order they were made.

export function init(node) {
  node.state = { sent: 0, shown: 0, authors: {}, log: [] }
}

export function post(node, msg) {
  const seq = node.state.sent++
  node.send(node.nodeIds[0], { type: 'submit', seq, text: msg.text })
  node.reply(msg, { type: 'post_ok' })
}

export function submit(node, { src, seq, text }) {
  const { authors, log } = node.state
  const author = (authors[src] ??= { next: 0, posts: {} })
  author.posts[seq] = text
  while (author.next in author.posts)
    log.push(author.posts[author.next++])
  for (const id of node.nodeIds) node.send(id, { type: 'ordered', log })
}

export function ordered(node, { log }) {
  while (node.state.shown < log.length)
    node.emit({ type: 'show', text: log[node.state.shown++] })
}
