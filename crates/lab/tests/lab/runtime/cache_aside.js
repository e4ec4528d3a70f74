// A port of `crates/protocols/src/cache_aside/mod.rs`.

const LEASES = true

export function init(node) {
  // A committed write implies an invalidation, which the crash may have lost.
  if (node.disk !== undefined) node.send('K', { type: 'invalidate' })
  node.state = { value: node.role === 'database' ? (node.disk ?? 'old') : null, deletes: 0 }
}

export function peek(node, msg) {
  node.reply(msg, { type: 'peek_ok', value: node.state.value })
}

// Readers

export function read(node, request) {
  node.send('K', { type: 'get', request })
}

export function hit(node, { request, value }) {
  node.state.value = value
  node.reply(request, { type: 'read_ok', value })
}

export function miss(node, { request, lease }) {
  node.send('D', { type: 'query', request, lease })
}

export function row(node, { request, lease, value }) {
  hit(node, { request, value })
  node.send('K', { type: 'set', lease, value })
}

// The cache

export function get(node, { src, request }) {
  const { value, deletes } = node.state
  node.send(src, value === null ? { type: 'miss', request, lease: deletes } : { type: 'hit', request, value })
}

export function set(node, { lease, value }) {
  if (!LEASES || lease === node.state.deletes) node.state.value = value
}

export function invalidate(node) {
  node.state.value = null
  node.state.deletes++
}

// The database

export function query(node, { src, request, lease }) {
  node.send(src, { type: 'row', request, lease, value: node.state.value })
}

export function write(node, msg) {
  node.state.value = msg.value
  node.persist(msg.value)
  node.send('K', { type: 'invalidate' })
  node.reply(msg, { type: 'write_ok', value: msg.value })
}
