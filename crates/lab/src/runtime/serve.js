// The entry point. A request is a line of tab-separated fields, and a response is any number of such lines. Encoded
// values contain neither tabs nor newlines. `program.rs` writes the requests and `outcome.rs` reads the responses.

const MAX_PROGRAMS = 8;

/** The compiled programs by key, oldest first. */
const programs = new Map();

/** The handler call in progress, if any. */
let currentCall = null;

lockDown({
  now: () => (currentCall ?? fail('outside-handler', 'Date.now')).now(),
  random: () => (currentCall ?? fail('outside-handler', 'Math.random')).random(),
  log: (...values) => currentCall?.log(values),
});

function load(key, source) {
  let program;
  try {
    program = new Program(source);
  } catch (error) {
    if (failure !== null) recognizeLanguage(source);
    throw error;
  }
  if (programs.size >= MAX_PROGRAMS) programs.delete(programs.keys().next().value);
  programs.set(key, program);
  return Array.from(program.handlers, ([name, { first, last }]) => `handler\t${name}\t${first}\t${last}`).join('\n');
}

function runHandler(program, [name, millis, seed, identity, state, disk, input, src, msgId], isTraced) {
  const locate = (keys) => program.lineMentioning(keys.findLast((key) => typeof key === 'string') ?? 'state', name);
  return program.withExport(name, (handler) => {
    const call = (currentCall = new Call(Number(millis), seed === '' ? undefined : BigInt(seed)));
    const node = createNode(call, JSON.parse(identity), decode(state), disk);
    const message = decode(input);
    if (src !== '') message.src = src;
    if (msgId !== '') message.msg_id = Number(msgId);
    // Maelstrom's libraries pass the envelope, with the fields in `body`.
    if (src !== '' && program.mentionsBody && !('body' in message)) {
      Object.defineProperty(message, 'body', { value: { ...message, src: undefined }, writable: true });
    }
    const result = handler?.(isTraced ? traceNode(call, node) : node, message);
    if (src !== '' && typeof result?.type === 'string' && result.type !== name) {
      call.defaultLine = program.lineMentioning('return', name);
      node.reply({ src, msg_id: msgId === '' ? message.msg_id : Number(msgId) }, result);
    }

    const newState = encode(node.state, 'node.state', { locate });
    if (newState !== state) call.output.push(`state\t${newState}`);
    // Encoding sorts the fields, but cards show them in the order that `init` wrote them.
    if (name === 'init' && node.state && getPrototypeOf(node.state) === Object.prototype) {
      call.output.push(`fields\t${encode(Object.keys(node.state), 'node.state')}`);
    }
    return call.output.join('\n');
  });
}

function checkInvariant(program, [name, nodes, system]) {
  return program.withExport(name, (invariant) => {
    const result = invariant(decode(nodes), JSON.parse(system));
    if (result !== false && typeof result !== 'string') return '';
    return `violated\t${encode((result || '').slice(0, 300), 'result')}`;
  });
}

function serve(request) {
  failure = currentCall = null;
  resetCounters();
  try {
    const [verb, key, ...fields] = request.split('\t');
    if (verb !== 'load' && !programs.has(key)) return 'unloaded';
    const response =
      verb === 'load'
        ? load(key, fields.join('\t'))
        : (verb === 'check' ? checkInvariant : runHandler)(programs.get(key), fields, verb === 'trace');
    if (failure === null) return response;
  } catch (error) {
    try {
      failure = failureFrom(error);
    } catch {
      // Describing the exception ran the learner's code, which threw again.
      failure ??= { code: 'exception', line: 0, args: ['Error'] };
    }
  }
  return [...(currentCall?.output ?? []), `error\t${stringify(failure)}`].join('\n');
}
