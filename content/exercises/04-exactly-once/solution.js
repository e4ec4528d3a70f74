// Exactly once is at least once plus deduplication: the shop retries
// until it hears back, and the bank ignores orders it has charged.

export function init(node) {
  node.state = { waiting: [], charged: node.disk ?? new Set() }
}

// The shop

export function pay(node, msg) {
  node.state.waiting.push(msg)
  node.send('bank', { type: 'charge', order: msg.order })
  node.setTimer('retry', 200)
}

export function retry(node) {
  const { waiting } = node.state
  for (const { order } of waiting)
    node.send('bank', { type: 'charge', order })
  if (waiting.length > 0) node.setTimer('retry', 200)
}

export function charge_ok(node, { order }) {
  const { waiting } = node.state
  for (const request of waiting)
    if (request.order === order)
      node.reply(request, { type: 'pay_ok' })
  node.state.waiting = waiting.filter((r) => r.order !== order)
}

// The bank

export function charge(node, msg) {
  const { order } = msg
  const { charged } = node.state
  if (!charged.has(order)) {
    charged.add(order)
    // The charge commits together with its record. In the other
    // order, a crash could keep the charge and lose the record.
    node.persist(charged)
    node.emit({ type: 'charge', order })
  }
  // Answer duplicates too: the first reply may have been lost.
  node.reply(msg, { type: 'charge_ok', order })
}
