// Access to the native `faultline` command, for comparing its results with the browser's.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';

const root = join(import.meta.dirname, '..', '..');
const target = resolve(root, process.env.CARGO_TARGET_DIR ?? 'target');

/** Returns the latest modification time of the CLI's source files. */
function lastSourceChange(): number {
  const crates = ['model', 'sim', 'protocols', 'check', 'catalog', 'scene', 'course', 'player', 'verify', 'lab', 'cli'].map((name) => join(root, 'crates', name, 'src'));
  const files = crates.flatMap((directory) => readdirSync(directory, { recursive: true, withFileTypes: true }));
  // Cargo doesn't rebuild the binary when only a protocol's data or a test module changes.
  const sources = files.filter((file) => /\.(rs|js)$/.test(file.name) && file.name !== 'tests.rs' && basename(file.parentPath) !== 'tests');
  return Math.max(...sources.map((file) => statSync(join(file.parentPath, file.name)).mtimeMs));
}

/**
 * Returns the path of the `faultline` binary, unless it is missing or older than its sources. `cargo xtask test` builds
 * it first, so there it throws instead of letting a test skip its comparison.
 */
export function findCli(): string | undefined {
  const path = ['faultline', 'faultline.exe'].map((name) => join(target, 'debug', name)).find(existsSync);
  if (path && statSync(path).mtimeMs >= lastSourceChange()) return path;
  if (process.env.FAULTLINE_XTASK) throw new Error(`the faultline command in ${target} is missing or older than its sources`);
  return undefined;
}
