// Like a version 4 UUID: a collision is possible, but too unlikely to matter.
export function generate(node, msg) {
  node.reply(msg, { type: 'generate_ok', id: `${node.random()}-${node.random()}` })
}
