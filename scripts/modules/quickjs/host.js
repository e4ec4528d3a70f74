// The browser's host for the code lab's runtime. `crates/lab/src/native.rs` is its native counterpart.
//
// Learners' code runs in QuickJS, in a WebAssembly instance of its own. That instance is given no host functions and
// no system calls, so all it can do is return a string.

import { JSException, MAX_STACK_SIZE, QuickJS } from 'quickjs-wasi';

const ERRNO_NOSYS = 52;

/** Replaces every system call that the module imports with one that fails, except for a clock that is stopped. */
function denySystemCalls(module, memory) {
  const calls = WebAssembly.Module.imports(module).filter((entry) => entry.module.startsWith('wasi'));
  return {
    ...Object.fromEntries(calls.map(({ name }) => [name, () => ERRNO_NOSYS])),
    // QuickJS aborts at startup if it can't read a clock.
    clock_time_get(_clock, _precision, result) {
      new DataView(memory.buffer).setBigUint64(result, 0n, true);
      return 0;
    },
  };
}

/**
 * Starts an interpreter. `wasm` holds the bytes of `quickjs.wasm`, and the other arguments are the constants
 * in `crates/lab/src/interpreter.rs`.
 *
 * Resolves to an object whose `call(request)` returns the runtime's response. If the call is interrupted, it throws a
 * string with the exception's message and stack trace. The message is `stalled` if the clock interrupted it.
 */
export async function createInterpreter(wasm, runtime, heapBytes, maxPolls, maxMillis) {
  const module = await WebAssembly.compile(wasm);
  let [polls, deadline] = [-Infinity, Infinity];

  function createVm() {
    return QuickJS.create({
      wasm: module,
      wasi: (memory) => denySystemCalls(module, memory),
      timezoneOffset: 0,
      memoryLimit: heapBytes,
      maxStackSize: MAX_STACK_SIZE,
      interruptHandler: () => polls++ >= maxPolls || performance.now() > deadline,
    });
  }

  function boot(vm) {
    [polls, deadline] = [-Infinity, Infinity];
    return { vm, serve: vm.evalCode(runtime, 'runtime.js') };
  }

  let current = boot(await createVm());
  // A trap, such as the browser's own stack overflowing, leaves an instance in an unknown state. Creating one is
  // asynchronous, so a replacement is kept ready.
  let spare = await createVm();

  function call(request) {
    const { vm, serve } = current;
    [polls, deadline] = [0, performance.now() + maxMillis];
    try {
      // After a large call, QuickJS may schedule its next collection beyond the memory limit.
      vm.gcThreshold = heapBytes / 4;
      const response = vm.newString(request).consume((text) => vm.callFunction(serve, vm.undefined, text));
      return response.consume((text) => text.toString());
    } catch (error) {
      if (error instanceof JSException) {
        error.handle.dispose();
        const isStalled = error.message === 'interrupted' && polls <= maxPolls;
        throw `${isStalled ? 'stalled' : error.message}\n${error.stack ?? ''}`;
      }
      if (spare) {
        [current, spare] = [boot(spare), null];
        createVm().then((vm) => (spare = vm));
      }
      throw String(error.message);
    }
  }

  return { call };
}
