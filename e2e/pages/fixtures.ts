// Fixtures shared by all tests: the page object, and a monitor that fails the test if the page throws, logs
// an error or warning, violates its CSP or opens a dialog.
import { type Page, test as base } from '@playwright/test';
import { Player } from './player';
import { ErrorMonitor } from './errors';

/** Waits two frames, so that the page has rendered the effects of the last input. */
export async function waitForRender(page: Page) {
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
}

/** Stalls requests that match `url` until the returned function is called. */
export async function holdRequests(page: Page, url: Parameters<Page['route']>[0]) {
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(url, (route) => released.then(() => route.continue()));
  return release;
}

/** Adds `fields` to the first step of whichever lesson the page opens, to test a feature that no built-in lesson uses. */
export async function extendFirstStep(page: Page, fields: object) {
  await page.route('**/lesson/*/lesson.json', async (route) => {
    const json = await (await route.fetch()).json();
    Object.assign(json.steps[0], fields);
    await route.fulfill({ json });
  });
}

/**
 * Makes every key press wait for a render. The app moves focus on the next frame, so without the wait a key
 * could go to the previously focused element. Real users never type that fast.
 */
function renderAfterKeyPresses(page: Page) {
  const press = page.keyboard.press.bind(page.keyboard);
  page.keyboard.press = async (...args) => {
    await press(...args);
    await waitForRender(page).catch(() => undefined); // The key may have caused a navigation.
  };
}

/** Returns a function that clears the storage of any files that the page has opened by then, which Playwright leaves. */
function watchFileStorage(page: Page) {
  let hasOpenedFile = false;
  page.on('framenavigated', (frame) => (hasOpenedFile ||= frame.url().startsWith('file:')));
  return async () => {
    if (!hasOpenedFile) return;
    // All files share their storage, and this one runs no code that could write to it again.
    await page.goto(new URL('../package.json', import.meta.url).href);
    await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  };
}

export const test = base.extend<{ player: Player; errors: ErrorMonitor }>({
  errors: [
    async ({ page }, use) => {
      const errors = await ErrorMonitor.watch(page);
      renderAfterKeyPresses(page);
      const clearFileStorage = watchFileStorage(page);
      await use(errors);
      await clearFileStorage();
      await page.context().clearPermissions();
      errors.expectNone();
    },
    { auto: true },
  ],
  player: async ({ page }, use) => {
    await use(new Player(page));
  },
});

export { expect } from '@playwright/test';
