// Runs the page generator on every core until its jobs are done. `host.rs` is the other side of this interface.
// Usage, from the repository root: node host.mjs page-generator.wasm jobs.json
import { mkdirSync, readFileSync, readdirSync, writeFileSync, writeSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { Worker, isMainThread, workerData } from 'node:worker_threads';

if (isMainThread) {
  const module = new WebAssembly.Module(readFileSync(process.argv[2]));
  const jobs = JSON.parse(readFileSync(process.argv[3], 'utf8'));
  const taken = new Int32Array(new SharedArrayBuffer(4));
  for (let thread = 0; thread < Math.min(jobs.length, availableParallelism()); thread++) {
    new Worker(new URL(import.meta.url), { workerData: { module, jobs, taken } }).on('exit', (code) => code && process.exit(code));
  }
} else {
  work(workerData);
}

function work({ module, jobs, taken }) {
  const functions = {
    nextJob: () => jobs[Atomics.add(taken, 0, 1)]?.join('\n'),
    read: (path) => readFileSync(path),
    list: (path) => readdirSync(path).join('\n'),
    write(path, data) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, data);
    },
    fail(message) {
      writeSync(2, `error: ${message}\n`);
      process.exit(1);
    },
  };
  const bytes = (address, length) => Buffer.from(exports.memory.buffer, address >>> 0, length);
  let reply, succeeded;
  const imports = {
    host: {
      request(header, headerLength, data, dataLength) {
        const [name, argument] = bytes(header, headerLength).toString().split(/ (.*)/s);
        try {
          [reply, succeeded] = [Buffer.from(functions[name](argument, bytes(data, dataLength)) ?? ''), true];
        } catch (error) {
          [reply, succeeded] = [Buffer.from(error.message), false];
        }
        return reply.length;
      },
      take_reply(buffer) {
        reply.copy(bytes(buffer, reply.length));
        return succeeded;
      },
    },
  };
  // In a release build, each `chunk!` imports a loader and its own entry point, which the module also exports.
  for (const { module: source, name } of WebAssembly.Module.imports(module).filter((it) => it.module !== 'host')) {
    (imports[source] ??= {})[name] = name.startsWith('__wasm_split_load_')
      ? (callback, data) => exports.__indirect_function_table.get(callback)(data, true)
      : (...args) => exports[name.replace('00_import_', '00_export_')](...args);
  }
  const { exports } = new WebAssembly.Instance(module, imports);
  exports.main();
}
