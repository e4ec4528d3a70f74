// Tests the site that plain `trunk serve` builds and serves. Run them with `cargo xtask test --only trunk`, which puts the
// pinned Trunk and wasm-bindgen on PATH.
import { join } from 'node:path';
import { defineConfig } from '@playwright/test';
import base from '../playwright.config';

const { origin, port } = new URL(base.use!.baseURL!);
const BUILD_TIMEOUT_MS = 60 * 60_000;

export default defineConfig({
  ...base,
  testDir: '.',
  outputDir: '../test-results/trunk',
  // A rebuild reloads every open page.
  workers: 1,
  reporter: [['list'], ['../results-reporter.ts']],
  use: { ...base.use, baseURL: `${origin}/` },
  projects: base.projects!.filter(({ name }) => name === 'desktop'),
  webServer: {
    command: `trunk serve --port ${port}`,
    cwd: join(import.meta.dirname, '..', '..'),
    // Trunk rejects the conventional value 1.
    env: { NO_COLOR: 'true' },
    // Trunk starts to listen after its first build, whether or not that succeeded.
    port: Number(port),
    stdout: 'pipe',
    timeout: BUILD_TIMEOUT_MS,
  },
});
