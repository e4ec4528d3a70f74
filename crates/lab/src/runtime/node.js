// The `node` object that handlers receive. See `docs/lab-api.md`.

const MAX_EFFECTS = 1000;
const MAX_LOG_LINES = 50;
const MAX_LOG_LENGTH = 500;
const MAX_DELAY_MILLIS = 86_400_000;
const CLIENT_NAME = /^c\d+$/;

/** The inputs and outputs of one handler call. */
class Call {
  /** The lines of the response. */
  output = [];
  /** The line of an effect that happens after the handler has returned. */
  defaultLine = 0;
  #effectCount = 0;
  #logCount = 0;
  #millis;
  #seed;

  /** `seed` is undefined unless the host already knows that this call draws random numbers. */
  constructor(millis, seed) {
    this.#millis = millis;
    this.#seed = seed;
  }

  effect(kind, ...fields) {
    if (++this.#effectCount > MAX_EFFECTS) fail('too-many-effects', MAX_EFFECTS);
    this.output.push([kind, currentLine() || this.defaultLine, ...fields].join('\t'));
  }

  log(values) {
    if (++this.#logCount > MAX_LOG_LINES + 1) return;
    const text = this.#logCount > MAX_LOG_LINES ? '…' : values.map((value) => describe(value)).join(' ');
    this.output.push(`log\t${stringify(text.slice(0, MAX_LOG_LENGTH).toWellFormed())}`);
  }

  now() {
    if (this.output[0] !== 'clock') this.output.unshift('clock');
    return this.#millis;
  }

  /** Returns a number in [0, 1) with 53 random bits, from SplitMix64. */
  random() {
    if (this.#seed === undefined) failAt(0, 'needs-seed');
    const wrap = (bits) => BigInt.asUintN(64, bits);
    let bits = (this.#seed = wrap(this.#seed + 0x9e3779b97f4a7c15n));
    bits = wrap((bits ^ (bits >> 30n)) * 0xbf58476d1ce4e5b9n);
    bits = wrap((bits ^ (bits >> 27n)) * 0x94d049bb133111ebn);
    return Number((bits ^ (bits >> 31n)) >> 11n) / (Number.MAX_SAFE_INTEGER + 1);
  }
}

function checkBody(body, example) {
  if (typeof body?.type !== 'string' || body.type === '') fail('missing-type', example);
}

function send(call, dest, body) {
  if (typeof dest !== 'string') fail('destination-type', describe(dest, [null]));
  // The receiver sees the real sender as `src`, even if the body is a message that is being forwarded.
  if (!CLIENT_NAME.test(dest)) {
    return call.effect('send', encode(dest, 'dest'), encode({ ...body, src: undefined }, 'body'));
  }
  const id = body.in_reply_to;
  if (!Number.isInteger(id)) fail('not-a-request');
  const reply = { ...body, src: undefined, msg_id: undefined, in_reply_to: undefined };
  call.effect('reply', dest, id, encode(reply, 'body', { isPublic: true }));
}

function timerFields(name, data) {
  if (typeof name !== 'string') fail('timer-arguments');
  return [encode(name, 'name'), data === undefined ? '' : encode(data, 'data')];
}

/** The prototype of `node`, which reports a member that doesn't exist. It would otherwise be silently `undefined`. */
const UNKNOWN_MEMBERS = new Proxy(Object.freeze({}), {
  get(target, key) {
    return typeof key === 'symbol' || key in target || key === 'toJSON' ? target[key] : fail('member', key);
  },
});

/** Creates the `node` object. `identity` holds its constant fields, and `disk` is encoded or empty. */
function createNode(call, identity, state, disk) {
  return Object.preventExtensions({
    __proto__: UNKNOWN_MEMBERS,
    ...identity,
    state,
    get disk() {
      return disk === '' ? undefined : decode(disk);
    },
    persist(value) {
      if (value === undefined) fail('persist-nothing');
      call.effect('persist', (disk = encode(value, 'value')));
    },
    send(dest, body, callback) {
      if (typeof callback === 'function') fail('callback');
      checkBody(body, "node.send(dest, { type: 'ping' })");
      send(call, dest, body);
    },
    reply(request, body) {
      if (typeof request?.src !== 'string') fail('not-a-request');
      checkBody(body, `node.reply(msg, { type: '${request.type ?? 'ping'}_ok' })`);
      send(call, request.src, { ...body, in_reply_to: request.msg_id });
    },
    emit(event) {
      checkBody(event, "node.emit({ type: 'commit' })");
      call.effect('emit', encode(event, 'event', { isPublic: true }));
    },
    setTimer(name, millis, data) {
      if (typeof millis !== 'number' || !(millis >= 0)) fail('timer-arguments');
      // Without a minimum, a timer that sets itself again would keep time from advancing.
      const delay = Math.min(Math.max(millis, 1), MAX_DELAY_MILLIS);
      call.effect('set-timer', ...timerFields(name, data), Math.round(delay * 1000));
    },
    clearTimer(name, data) {
      call.effect('clear-timer', ...timerFields(name, data));
    },
    now: () => call.now(),
    random: () => call.random(),
  });
}

