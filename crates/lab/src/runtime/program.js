// A learner's compiled module.
//
// The module's top level is evaluated again for every call, and the globals are frozen, so nothing but `node.state`
// can survive from one call to the next. The checks here only explain that to code that expects otherwise.

const MAX_CALL_DEPTH = 128;
const MAX_ITERATIONS = 100_000;
/** The number of jumps and calls after which QuickJS polls the host's interrupt handler. */
const POLL_INTERVAL = 10_000;

let [callDepth, iterations, nextPoll] = [0, 0, 0];

function resetCounters() {
  callDepth = iterations = 0;
  nextPoll = 100;
}

/** The functions that `instrument` inserts calls to. */
const HOOKS = {
  $enter() {
    if (++callDepth > MAX_CALL_DEPTH) fail('recursion');
  },
  $leave() {
    callDepth--;
  },
  $loop(line) {
    if (++iterations < nextPoll) return true;
    if (iterations > MAX_ITERATIONS) failAt(line, 'timeout');
    // A slow built-in counts as one step, so a loop over it could run for minutes between polls. Spinning forces a
    // poll, which lets the host check its deadline. Doing so ever more rarely keeps the cost small.
    nextPoll = Math.min(iterations * 1.5, MAX_ITERATIONS + 1);
    for (let step = 0; step < POLL_INTERVAL; step += 2);
    return true;
  },
  $note: noteExhaustion,
  $pow: pow,
};
Object.values(HOOKS).forEach(Object.freeze);

/** Compiles the body of a function that takes the hooks and returns the values of `names`. */
function compile(body, names, lastLine) {
  try {
    const wrapper = evaluate(`(function (${Object.keys(HOOKS)}) {'use strict';${body}\n;return [${names}]})`);
    return wrapper.bind(undefined, ...Object.values(HOOKS));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return failAt(Math.min(lineIn(error.stack), lastLine), 'syntax', error.message);
  }
}

function isPlainData(value) {
  try {
    return Boolean(encodeValue(value, false, 0));
  } catch (error) {
    if (error instanceof NotPlain) return false;
    throw error;
  }
}

class Program {
  /** The bindings that hold functions. Each is as `findDeclarations` describes it, plus its `index`. */
  #functions;
  /** The bindings that hold objects, each with its `initial` value as text. */
  #objects;
  #instantiate;
  #lines;
  /** The first binding that might hide state in a closure or a private field. */
  #opaque;
  /** The binding of each exported function, by its exported name. */
  handlers = new Map();
  /** Whether the code has anything named `body`. Other code doesn't pay for `msg.body`. */
  mentionsBody;

  constructor(source) {
    const [tokens, edits] = [tokenize(source), new Edits()];
    this.#lines = source.split('\n');
    this.mentionsBody = tokens.some(({ text }) => /^['"]?body['"]?$/.test(text));
    rejectUnsupported(tokens);
    const { bindings, exported } = findDeclarations(tokens, edits);
    compile(edits.apply(source), [], this.#lines.length);
    instrument(tokens, edits);
    this.#instantiate = compile(edits.apply(source), bindings.map(({ name }) => name), this.#lines.length);

    const values = this.#instantiate();
    if (values?.length !== bindings.length) failAt(1, 'syntax', 'return outside of a function');
    bindings.forEach((binding, index) => (binding.index = index));
    const ofType = (type) => bindings.filter(({ index }) => typeof values[index] === type);
    this.#functions = ofType('function');
    this.#objects = ofType('object').map((binding) => ({ ...binding, initial: describe(values[binding.index]) }));
    this.#opaque = bindings.find(({ isFunction, index }) => !isFunction && !isPlainData(values[index]));
    for (const [name, local] of exported) {
      const binding = bindings.findLast((candidate) => candidate.name === local);
      if (binding === undefined) failAt(tokens.findLast(({ word }) => word === local).line, 'undefined-name', local);
      if (typeof values[binding.index] === 'function') this.handlers.set(name, binding);
    }
  }

  /** Evaluates the module, passes the export `name` to `run`, and returns the text that `run` returns. */
  withExport(name, run) {
    const values = this.#instantiate();
    this.#functions.forEach(({ index }) => Object.preventExtensions(values[index]));
    const handler = values[this.handlers.get(name)?.index];
    const result = run(handler);
    const changed = this.#objects.find(({ index, initial }) => describe(values[index]) !== initial);
    if (changed) failAt(changed.first, 'top-level-change', changed.name);
    if (this.#opaque && run(handler) !== result) failAt(this.#opaque.first, 'hidden-state', this.#opaque.name);
    return result;
  }

  /** Returns a line that mentions `word`, preferably in the handler `name`, or 0 if there is none. */
  lineMentioning(word, name) {
    const mentions = (text) => !/^\s*(export |\/\/)/.test(text) && text.split(/[^\w$]+/).includes(word);
    const { first, last } = this.handlers.get(name) ?? { first: 1, last: 0 };
    const offset = this.#lines.slice(first - 1, last).findIndex(mentions);
    return offset >= 0 ? first + offset : this.#lines.findIndex(mentions) + 1;
  }
}

