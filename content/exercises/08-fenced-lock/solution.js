// A lease frees the lock when its holder dies. A fencing token stops
// a holder that was only slow (Kleppmann, 2016; Burrows, 2006, §2.4).

const LEASE_MS = 500

export function init(node) {
  if (node.id === 'lock')
    node.state = { holder: null, queue: [], token: 0 }
  else if (node.id === 'storage') node.state = { highest: 0 }
  else node.state = { requests: [] }
}

// The lock service

export function acquire(node, msg) {
  node.state.queue.push(msg)
  if (node.state.holder === null) grantNext(node)
}

export function release(node, { job }) {
  // A late release must not free somebody else's lock.
  if (node.state.holder === job) grantNext(node)
}

export function expire(node) {
  grantNext(node)
}

function grantNext(node) {
  const { state } = node
  const next = state.queue.shift()
  state.holder = next?.job ?? null
  if (!next) return node.clearTimer('expire')
  const { job } = next
  state.token += 1
  node.emit({ type: 'grant', job })
  node.reply(next, { type: 'acquire_ok', job, token: state.token })
  node.setTimer('expire', LEASE_MS)
}

// The storage service

export function store(node, msg) {
  const { job, token } = msg
  // Only the storage can check this: a worker can be paused between
  // any check of its own and the arrival of its write.
  const stored = token >= node.state.highest
  if (stored) {
    node.state.highest = token
    node.emit({ type: 'store', job })
  }
  node.reply(msg, { type: 'store_ok', job, stored })
}

// The workers

export function run(node, msg) {
  node.state.requests.push(msg)
  node.send('lock', { type: 'acquire', job: msg.job })
}

export function acquire_ok(node, { job, token }) {
  node.send('storage', { type: 'store', job, token })
}

export function store_ok(node, { job, stored }) {
  if (!stored) return node.send('lock', { type: 'acquire', job })
  node.send('lock', { type: 'release', job })
  const { requests } = node.state
  const index = requests.findIndex((request) => request.job === job)
  node.reply(requests.splice(index, 1)[0], { type: 'run_ok' })
}
