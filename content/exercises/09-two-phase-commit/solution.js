// Two-phase commit with presumed abort (Gray, 1978; Mohan, Lindsay and
// Obermarck, 1986). A participant that has voted yes gives up its
// right to abort, and keeps asking until it learns the outcome.

const TIMEOUT_MS = 500

export function init(node) {
  if (node.id === 'coordinator') {
    const outcome = node.disk ?? null
    node.state = { outcome, waiting: [], yes: new Set() }
  } else {
    node.state = { status: node.disk ?? 'idle' }
    if (node.state.status === 'prepared') timeout(node)
  }
}

// The coordinator

export function finish(node, msg) {
  node.state.waiting.push(msg)
  if (node.state.outcome) return announce(node)
  for (const peer of node.peers) node.send(peer, { type: 'prepare' })
  node.setTimer('give_up', TIMEOUT_MS)
}

export function vote(node, { src, yes }) {
  if (!yes) return decide(node, 'abort')
  node.state.yes.add(src)
  if (node.state.yes.size === node.peers.length) decide(node, 'commit')
}

export function give_up(node) {
  decide(node, 'abort')
}

// With no outcome on record, nobody has committed, so it's safe to
// abort. This also covers a restart in the middle of the vote.
export function inquire(node) {
  if (node.state.outcome) announce(node)
  else decide(node, 'abort')
}

function decide(node, outcome) {
  if (node.state.outcome) return
  node.state.outcome = outcome
  // This write is the commit point.
  node.persist(outcome)
  node.clearTimer('give_up')
  announce(node)
}

function announce(node) {
  const { outcome, waiting } = node.state
  for (const peer of node.peers)
    node.send(peer, { type: 'decision', outcome })
  for (const request of waiting)
    node.reply(request, { type: 'finish_ok', outcome })
  node.state.waiting = []
}

// The participants

export function update(node, msg) {
  if (node.state.status === 'idle') {
    node.state.status = 'working'
    node.setTimer('timeout', TIMEOUT_MS)
  }
  node.reply(msg, { type: 'update_ok' })
}

export function prepare(node, msg) {
  const { state } = node
  if (state.status === 'idle') settle(node, 'abort')
  if (state.status === 'working') {
    // A yes vote is a promise, so it has to survive a crash.
    state.status = 'prepared'
    node.persist(state.status)
    node.setTimer('timeout', TIMEOUT_MS)
  }
  node.reply(msg, { type: 'vote', yes: state.status !== 'abort' })
}

export function timeout(node) {
  if (node.state.status === 'working') return settle(node, 'abort')
  node.send('coordinator', { type: 'inquire' })
  node.setTimer('timeout', TIMEOUT_MS)
}

export function decision(node, { outcome }) {
  if (node.state.status !== outcome) settle(node, outcome)
}

function settle(node, outcome) {
  node.state.status = outcome
  node.persist(outcome)
  node.emit({ type: outcome })
  node.clearTimer('timeout')
}
