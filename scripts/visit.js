// Keeps a page's state across a reload, and restarts the app if WebAssembly traps. src/platform/visit.rs is the other half.
//
// The app can't run after a trap, so it hands over its state as that changes. Only this script stores it.

/** Defines `faultlineVisit` and starts watching for traps. `loadFailure` resolves to the module failure.js. */
export function trackVisit(loadFailure) {
  /** A trap this soon after a restart means that the restart has failed. */
  const PROBATION_MS = 15_000;
  /** The number of restarts without any input after which the app gives up, however long it ran in between. */
  const MAX_RESTARTS = 4;
  const key = `faultline.visit:${location.pathname}`;

  /** Runs `action`, which fails where the browser blocks storage or history. */
  const attempt = (action) => {
    try {
      return action();
    } catch {
      return undefined;
    }
  };

  // A restart leaves its record in the history entry, which also works in frames that have no storage.
  let restart = history.state?.faultline;
  if (restart) attempt(() => history.replaceState(null, ''));
  // A sandboxed frame keeps nothing but its name. Other windows ignore theirs, because any opener can set it.
  const isSandboxed = origin === 'null';
  const named = isSandboxed && attempt(() => JSON.parse(window.name));
  if (named?.faultline) [restart, window.name] = [named.faultline, named.name];
  const stored = attempt(() => JSON.parse(sessionStorage.getItem(key)));
  // Removed, so that a state that freezes the page isn't restored twice.
  attempt(() => sessionStorage.removeItem(key));
  const isReturn = /reload|back_forward/.test(performance.getEntriesByType('navigation')[0]?.type);
  const previous = restart ?? (isReturn && stored?.url === location.href ? stored : {});

  const { start = 'normal' } = previous;
  let { restarts = 0 } = previous;
  let isOnProbation = start !== 'normal';
  let hasCrashed = false;
  const state = { ...previous.state };
  const store = (record) => attempt(() => sessionStorage.setItem(key, JSON.stringify({ url: location.href, ...record })));

  async function crash() {
    if (hasCrashed) return;
    hasCrashed = true;
    const isHopeless = (isOnProbation && start === 'fresh') || restarts >= MAX_RESTARTS;
    const isFresh = isHopeless || isOnProbation || restarts === MAX_RESTARTS - 1;
    const record = { state, start: isFresh ? 'fresh' : 'restart', restarts: restarts + 1 };
    store(record);
    attempt(() => history.replaceState({ faultline: record }, ''));
    if (isSandboxed) window.name = JSON.stringify({ faultline: record, name: window.name });
    // Without the record, nothing would limit the number of restarts.
    const isRecorded = isSandboxed || history.state?.faultline || attempt(() => sessionStorage.getItem(key));
    if (!isHopeless && isRecorded) return location.reload();
    const failure = await loadFailure();
    document.querySelectorAll('body > :not(script, noscript, #prose)').forEach((element) => element.remove());
    failure.showFailure('failed');
  }

  /** Restarts the app if `error` is a trap, a stack overflow in WebAssembly, or wasm-bindgen's form of a panic. */
  function check(error) {
    const isOverflow = /^(RangeError|InternalError)/.test(error) && /wasm/.test(error.stack.split('\n', 2));
    if (isOverflow || /^(Uncaught )?(RuntimeError|Error: called `\w+::unwrap_throw)/.test(error)) crash();
  }

  globalThis.faultlineVisit = { start, state, restored: { ...state }, crash, check: (error) => attempt(() => check(error)) };
  addEventListener('error', ({ error, message }) => faultlineVisit.check(error ?? message));
  addEventListener('unhandledrejection', ({ reason }) => faultlineVisit.check(reason));

  const save = () => hasCrashed || Object.keys(state).length === 0 || store({ state });
  addEventListener('pagehide', save);
  // Phones discard hidden pages without any other event.
  document.addEventListener('visibilitychange', () => document.hidden && save());
  // The run in a new link replaces this one.
  addEventListener('hashchange', () => location.hash.startsWith('#s=') && delete state.run);
  // The record has the unsaved work that the app would warn about.
  addEventListener('beforeunload', (event) => hasCrashed && event.stopImmediatePropagation());

  if (start === 'normal') return;
  setTimeout(() => (isOnProbation = false), PROBATION_MS);
  for (const type of ['pointerdown', 'keydown']) {
    addEventListener(type, ({ isTrusted }) => isTrusted && ([isOnProbation, restarts] = [false, 0]), true);
  }
  // If the notice can't be loaded, the app works without it.
  loadFailure().then((failure) => hasCrashed || failure.showRestart(start), () => {});
}
