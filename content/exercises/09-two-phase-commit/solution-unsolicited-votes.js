// There is no prepare message: a participant votes as soon as it has
// its update, and repeats the vote until it learns the outcome.

export function init(node) {
  node.state = { ...node.disk, yes: new Set(), waiting: [] }
  if (node.state.prepared) poll(node)
}

// The coordinator

export function finish(node, msg) {
  node.state.waiting.push(msg)
  advance(node)
}

export function vote(node, { src }) {
  node.state.yes.add(src)
  advance(node)
}

export function expire(node) {
  decide(node, 'abort')
}

function advance(node) {
  const { outcome, yes, waiting, started } = node.state
  const isReady = yes.size === node.peers.length && waiting.length > 0
  if (outcome || isReady) return decide(node, outcome ?? 'commit')
  if (!started) node.setTimer('expire', 2000)
  node.state.started = true
}

function decide(node, proposal) {
  if (!node.state.outcome) node.persist({ outcome: proposal })
  const outcome = (node.state.outcome ??= proposal)
  for (const peer of node.peers)
    node.send(peer, { type: 'decision', outcome })
  for (const request of node.state.waiting.splice(0))
    node.reply(request, { type: 'finish_ok', outcome })
}

// The participants

export function update(node, msg) {
  const { state } = node
  if (!state.prepared && !state.outcome) {
    state.prepared = true
    node.persist({ prepared: true })
    poll(node)
  }
  node.reply(msg, { type: 'update_ok' })
}

export function poll(node) {
  node.send('coordinator', { type: 'vote' })
  node.setTimer('poll', 1000)
}

export function decision(node, { outcome }) {
  node.state.outcome = outcome
  node.persist({ outcome })
  node.emit({ type: outcome })
  node.clearTimer('poll')
}
