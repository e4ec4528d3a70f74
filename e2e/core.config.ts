// The first tier of browser tests: those tagged @core, which cover each kind of page and step. They must pass on the
// development build, which has no chunks, prerendering, service worker or precomputed solutions.
import { defineConfig } from '@playwright/test';
import base from './playwright.config';

export default defineConfig({
  ...base,
  grepInvert: /^(?!.*@core\b)/,
  projects: base.projects!.filter(({ name }) => name !== 'tablet'),
});
