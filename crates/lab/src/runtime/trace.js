// Records which lines of a handler read and change its state, so that an explanation can point at one of them.
// Tracing is slow, so only the few calls that an explanation is about are repeated with it. See `trace.rs`.

const MAX_ACCESSES = 2000;
const MUTATORS = ['add', 'set', 'delete', 'clear'];

/** Returns a stand-in for `node` that adds an `access` line to `call`'s output for each use of the state or the API. */
function traceNode(call, node) {
  const proxies = new Map();
  let [state, previous, isPaused] = [encode(node.state, 'node.state'), '', false];

  /** Runs the runtime's own code, whose reads aren't the learner's. */
  function paused(run) {
    isPaused = true;
    const result = run();
    isPaused = false;
    return result;
  }

  function record(kind, path, newState = '') {
    const stack = Array.from(new Error().stack.matchAll(/<input>:(\d+)/g), (match) => Number(match[1]));
    const line = `access\t${stringify({ kind, stack, path: path.slice(1), state: newState })}`;
    if (line !== previous && call.output.length < MAX_ACCESSES) call.output.push((previous = line));
  }

  function changed(path, result) {
    const newState = paused(() => encode(node.state, 'node.state'));
    if (newState !== state) record('write', path, (state = newState));
    return result;
  }

  function get(target, key, path) {
    const value = target[key];
    if (isPaused && typeof value !== 'function') return value;
    if (target === node) {
      if (key === 'state') return watch(value, [key]);
      if (typeof value !== 'function' || key === 'now' || key === 'random') return value;
      return (...args) => {
        record('effect', ['node', key]);
        paused(() => value(...args));
      };
    }
    if (!isPaused && path.length > 1) record('read', path);
    if (typeof value !== 'function' || !(target instanceof Set || target instanceof Map)) {
      return watch(value, [...path, String(key)]);
    }
    // The methods of sets and maps don't work on a proxy.
    return (...args) => {
      const result = value.apply(target, args);
      if (MUTATORS.includes(key)) return changed(path, result);
      return key === 'get' ? watch(result, [...path, String(args[0])]) : result;
    };
  }

  function watch(value, path) {
    if (typeof value !== 'object' || value === null) return value;
    if (!proxies.has(value)) {
      const proxy = new Proxy(value, {
        get: (target, key) => get(target, key, path),
        set: (target, key, item) => changed([...path, String(key)], Reflect.set(target, key, item)),
        deleteProperty: (target, key) => changed([...path, String(key)], Reflect.deleteProperty(target, key)),
      });
      proxies.set(value, proxy).set(proxy, proxy);
    }
    return proxies.get(value);
  }

  return watch(node, []);
}
