// Removes everything from the global scope that is nondeterministic or could carry state from one call to the next.

const { eval: evaluate, Proxy } = globalThis;

const ALLOWED_GLOBALS = `Array ArrayBuffer BigInt Boolean DataView Error Float32Array Float64Array Infinity Int16Array
  Int32Array Int8Array Iterator JSON Map Math NaN Number Object RangeError ReferenceError Reflect RegExp Set String
  Symbol SyntaxError TypeError Uint16Array Uint32Array Uint8Array WeakMap WeakSet decodeURIComponent
  encodeURIComponent globalThis isFinite isNaN parseFloat parseInt undefined`.split(/\s+/);

const INEXACT_MATH = 'acos acosh asin asinh atan atan2 atanh cbrt cos cosh expm1 hypot log1p sin sinh tan tanh';

/** Freezes every object that can be reached from `roots`. */
function freezeAll(roots) {
  const reached = new Set(roots);
  const reach = (value) => (typeof value === 'object' || typeof value === 'function') && value && reached.add(value);
  for (const object of reached) {
    reach(getPrototypeOf(object));
    for (const key of Reflect.ownKeys(object)) {
      const descriptor = Reflect.getOwnPropertyDescriptor(object, key);
      reach(descriptor.value ?? descriptor.get);
      reach(descriptor.set);
    }
    Object.freeze(object);
  }
}

/** Lets objects define their own `key`. Assignment would otherwise fail once the prototype is frozen. */
function allowOverride(prototype, key) {
  const inherited = prototype[key];
  Object.defineProperty(prototype, key, {
    get: () => inherited,
    set(value) {
      Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
    },
  });
}

/** Replaces the global scope. `host` supplies the current call's `now`, `random` and `log`. */
function lockDown(host) {
  const unavailable = (name) => () => fail('unavailable', name);
  // Objects that only syntax or a method call can reach.
  const functions = [function () {}, function* () {}, async function () {}, async function* () {}];
  const iterators = [[], '', new Set(), new Map()].map((iterable) => iterable[Symbol.iterator]());
  iterators.push(''.matchAll(/./g), [].values().map(Number), Iterator.from({ next() {} }));
  const hidden = [...functions, ...iterators, Iterator.concat?.() ?? {}, Promise.resolve()].map(getPrototypeOf);

  for (const sample of functions) {
    Object.defineProperty(getPrototypeOf(sample), 'constructor', { value: unavailable('Function') });
  }
  for (const name of Reflect.ownKeys(globalThis)) {
    if (!ALLOWED_GLOBALS.includes(name)) delete globalThis[name];
  }
  for (const name of ['prepareStackTrace', 'stackTraceLimit', 'captureStackTrace']) delete Error[name];
  delete Array.fromAsync;

  for (const name of INEXACT_MATH.split(' ')) Math[name] = unavailable(`Math.${name}`);
  Object.assign(Math, { exp, log, log2, log10, pow, random: host.random });
  globalThis.Date = function Date() {
    fail('date');
  };
  Date.now = host.now;
  globalThis.console = { log: host.log, info: host.log, debug: host.log, warn: host.log, error: host.log };
  globalThis.structuredClone = (value) => decode(encode(value, 'value'));

  for (const key of ['name', 'message', 'toString']) allowOverride(Error.prototype, key);
  const overridable = ['constructor', 'toString', 'valueOf'];
  const inherited = [Error.prototype.toString, ...overridable.map((key) => Object.prototype[key])];
  for (const key of overridable) allowOverride(Object.prototype, key);
  freezeAll([globalThis, ...hidden, ...inherited]);
}

