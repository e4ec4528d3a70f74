// Serves the browser's QuickJS host over standard input and output, one JSON value per line. The first line holds the
// arguments of `createInterpreter`, and each later line is a request.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

import { createInterpreter } from '../../../../../scripts/modules/quickjs/host.js';

const wasm = readFileSync(createRequire(import.meta.url).resolve('quickjs-wasi/quickjs.wasm'));

let interpreter;
for await (const line of createInterface({ input: process.stdin })) {
  if (!interpreter) {
    interpreter = await createInterpreter(wasm, ...JSON.parse(line));
    continue;
  }
  try {
    console.log(JSON.stringify({ Ok: interpreter.call(JSON.parse(line)) }));
  } catch (error) {
    console.log(JSON.stringify({ Err: error }));
  }
}
