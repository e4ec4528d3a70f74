export function echo(node, msg) {
  node.reply(msg, { type: 'echo_ok', echo: msg.echo })
}
