// Minifies scripts and styles, and writes precompressed `.br` and `.gz` copies of them and of the WebAssembly.
// These are smaller than what a host can produce on the fly. Usage: node xtask/src/pack.mjs dist
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { constants, createBrotliCompress, gzip } from 'node:zlib';
import { transform } from 'esbuild';

const require = createRequire(new URL('../../e2e/', import.meta.url));
const { gzipAsync: zopfli } = require('@gfx/zopfli');
// Small blocks and direct codes for short distances suit WebAssembly, and save almost 1%.
const BROTLI = { params: { [constants.BROTLI_PARAM_LGBLOCK]: 17, [constants.BROTLI_PARAM_NDIRECT]: 15 } };
const [CODE_SECTION_ID, DATA_SECTION_ID] = [10, 11];
const site = process.argv[2];
// Only content-hashed files are compressed, so a compressed copy can never be stale.
const names = (await readdir(site)).filter((name) => /-[0-9a-f]{16}(_bg)?\.(wasm|js|css)$/.test(name));
const modules = (await readdir(join(site, 'modules'))).filter((name) => /\.(wasm|js)$/.test(name));
names.push(...modules.map((name) => `modules/${name}`));
await Promise.all(names.map(async (name) => {
  let content = await readFile(join(site, name));
  const loader = name.split('.').at(-1);
  // The handout script serializes its own functions by name, so it must not be minified. Modules already are.
  if (loader !== 'wasm' && !/^(handout-|modules\/)/.test(name)) {
    content = (await transform(content, { loader, minify: true })).code;
    await writeFile(join(site, name), content);
  }
  await writeFile(join(site, `${name}.br`), brotli(loader === 'wasm' ? splitBySection(content) : [content]));
  // Zopfli saves about 5% over gzip but is slow, so it's used only for the main bundle.
  const gzipped = name.endsWith('_bg.wasm') ? zopfli(content, { numiterations: 3 }) : promisify(gzip)(content, { level: 9 });
  await writeFile(join(site, `${name}.gz`), await gzipped);
}));
console.log(`  ${names.length} files compressed with Brotli and gzip`);

/** Returns one Brotli stream in which each of `parts` starts a new meta-block, with its own statistics. */
function brotli(parts) {
  const stream = createBrotliCompress({ ...BROTLI, flush: constants.BROTLI_OPERATION_FLUSH });
  for (const part of parts) stream.write(part);
  return stream.end();
}

/** Splits a module before its code and its data, which is mostly text. Compressing them together costs up to 3%. */
function splitBySection(wasm) {
  // After the header, each section is an ID, a size in LEB128, and that many bytes.
  const starts = [0];
  let offset = 8;
  while (offset < wasm.length) {
    // A small module's tables aren't worth statistics of their own.
    if (wasm[offset] === DATA_SECTION_ID || (wasm[offset] === CODE_SECTION_ID && offset > 16_384)) starts.push(offset);
    let [size, shift] = [0, 0];
    do {
      size |= (wasm[++offset] & 0x7f) << shift;
      shift += 7;
    } while (wasm[offset] & 0x80);
    offset += 1 + size;
  }
  return starts.map((start, index) => wasm.subarray(start, starts[index + 1]));
}
