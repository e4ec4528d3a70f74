// Bundles each of `scripts/modules/*.js` with its npm dependencies into `<site>/modules/`, and prints a JSON
// object that maps module names to file names. Usage: node xtask/src/bundle.mjs dist
import { readdir } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const sources = fileURLToPath(new URL('../../scripts/modules/', import.meta.url));
const outdir = resolve(process.argv[2], 'modules');

const { metafile } = await build({
  entryPoints: (await readdir(sources)).filter((name) => name.endsWith('.js')).map((name) => join(sources, name)),
  outdir,
  bundle: true,
  format: 'esm',
  target: 'es2022',
  minify: true,
  entryNames: '[name]-[hash]',
  // Importing a `.wasm` file copies it and yields its URL, relative to the importing module.
  loader: { '.wasm': 'file' },
  assetNames: '[name]-[hash]',
  banner: { js: '/*! Includes third-party code; see ../assets/NOTICES.txt. */' },
  metafile: true,
});

const modules = Object.entries(metafile.outputs).filter(([, { entryPoint }]) => entryPoint);
console.log(JSON.stringify(Object.fromEntries(modules.map(([file, { entryPoint }]) => [basename(entryPoint, '.js'), basename(file)]))));
