// The multi-writer ABD register (Attiya, Bar-Noy and Dolev, 1995;
// Lynch and Shvartsman, 1997). Every operation first queries a
// majority, then stores a value on a majority.

export function init(node) {
  node.state = {
    copy: { time: 0, writer: '', value: null },
    nextId: 0,
    ops: {},
  }
}

export function read(node, request) {
  begin(node, request)
}

export function write(node, request) {
  begin(node, request)
}

function begin(node, request) {
  const { state } = node
  const id = state.nextId++
  const heard = new Set()
  state.ops[id] = { request, phase: 'query', heard, copy: state.copy }
  sendToAll(node, { type: 'query', id })
}

export function query(node, msg) {
  const { copy } = node.state
  node.reply(msg, { type: 'query_ok', id: msg.id, copy })
}

export function query_ok(node, { src, id, copy }) {
  const op = node.state.ops[id]
  if (op?.phase !== 'query') return
  if (isNewer(copy, op.copy)) op.copy = copy
  if (!isMajority(node, op.heard.add(src))) return
  if (op.request.type === 'write') {
    // The writer breaks ties. It includes the operation's ID because
    // one node can run several writes at once.
    const writer = `${node.id}-${id}`
    const { value } = op.request
    op.copy = { time: op.copy.time + 1, writer, value }
  }
  // A read stores the value too. It may have come from an unfinished
  // write, and no later read may return anything older.
  op.phase = 'store'
  op.heard = new Set()
  sendToAll(node, { type: 'store', id, copy: op.copy })
}

export function store(node, msg) {
  if (isNewer(msg.copy, node.state.copy)) node.state.copy = msg.copy
  node.reply(msg, { type: 'store_ok', id: msg.id })
}

export function store_ok(node, { src, id }) {
  const op = node.state.ops[id]
  if (op && isMajority(node, op.heard.add(src))) finish(node, id)
}

function finish(node, id) {
  const { request, copy } = node.state.ops[id]
  delete node.state.ops[id]
  if (request.type === 'write')
    node.reply(request, { type: 'write_ok' })
  else node.reply(request, { type: 'read_ok', value: copy.value })
}

function isNewer(a, b) {
  return a.time === b.time ? a.writer > b.writer : a.time > b.time
}

function isMajority(node, ids) {
  return ids.size > node.nodeIds.length / 2
}

function sendToAll(node, body) {
  for (const id of node.nodeIds) node.send(id, body)
}
