// Smoke tests in Firefox and WebKit, which `cargo xtask test --full` runs if the browsers are installed. To run them
// on their own, run `cargo xtask build --release` and then `npx playwright test --config engines` in the
// parent directory.
//
// Playwright is only the test runner here. It can't drive stock builds of these browsers, so webdriver.ts
// does.
import { defineConfig } from '@playwright/test';
import base from '../playwright.config';

export default defineConfig({
  ...base,
  testDir: '.',
  outputDir: '../test-results/engines',
  // All tests of a project share one browser, and the projects run side by side.
  fullyParallel: false,
  workers: 2,
  reporter: [['list'], ['../results-reporter.ts']],
  use: { baseURL: base.use!.baseURL },
  projects: [{ name: 'firefox' }, { name: 'webkit' }],
});
