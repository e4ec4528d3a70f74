// The lock keeps no queue, so workers ask again until it's free, for
// one job at a time. Each lease lasts a second and has its own timer.

export function init(node) {
  node.state = { epoch: 0, busy: false, jobs: [] }
}

export function try_lock(node, msg) {
  const { state } = node
  if (state.busy) return node.reply(msg, { type: 'taken' })
  state.busy = true
  const epoch = ++state.epoch
  node.emit({ type: 'grant', job: msg.job })
  node.reply(msg, { type: 'locked', job: msg.job, epoch })
  node.setTimer('unlock', 1000, { epoch })
}

export function unlock(node, { epoch }) {
  if (epoch === node.state.epoch) node.state.busy = false
}

export function put(node, msg) {
  const { job, epoch } = msg
  if (epoch <= node.state.epoch) return node.reply(msg, { type: 'taken' })
  node.state.epoch = epoch
  node.emit({ type: 'store', job })
  node.reply(msg, { type: 'put_ok', epoch })
}

export function run(node, msg) {
  if (node.state.jobs.push(msg) === 1) ask(node)
}

export function ask(node) {
  const [next] = node.state.jobs
  if (next) node.send('lock', { type: 'try_lock', job: next.job })
}

export function taken(node) {
  node.setTimer('ask', 150)
}

export function locked(node, { job, epoch }) {
  node.send('storage', { type: 'put', job, epoch })
}

export function put_ok(node, { epoch }) {
  node.send('lock', { type: 'unlock', epoch })
  node.reply(node.state.jobs.shift(), { type: 'run_ok' })
  ask(node)
}
