// Minifies scripts and styles.
// Writes `.br` and `.gz` beside the program, its scripts and its styles, for hosts that serve such files as they are:
// one that packs while it answers has no time to pack this well. `node xtask/src/pack.mjs dist`.
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, gzip } from 'node:zlib';

const require = createRequire(new URL('../../e2e/', import.meta.url));
const { transform } = require('esbuild');
const { gzipAsync: zopfli } = require('@gfx/zopfli');
const site = process.argv[2];
// Only what is named by its content: a packed copy of it can never be out of date.
const names = (await readdir(site)).filter((name) => /-[0-9a-f]{16}(_bg)?\.(wasm|js|css)$/.test(name));
await Promise.all(names.map(async (name) => {
  let content = await readFile(join(site, name));
  const loader = name.split('.').at(-1);
  // The script that hands lessons out writes its own functions into them, by their names.
  if (loader !== 'wasm' && !name.startsWith('handout-')) {
    content = (await transform(content, { loader, minify: true })).code;
    await writeFile(join(site, name), content);
  }
  await writeFile(join(site, `${name}.br`), await promisify(brotliCompress)(content));
  // Zopfli's gzip is a twentieth smaller, and slow to make: it is for the piece that everybody waits for.
  const packed = name.endsWith('_bg.wasm') ? zopfli(content, { numiterations: 3 }) : promisify(gzip)(content, { level: 9 });
  await writeFile(join(site, `${name}.gz`), await packed);
}));
console.log(`  ${names.length} files packed with Brotli and gzip`);
