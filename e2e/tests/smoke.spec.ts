// Smoke tests: every kind of page loads under a base path and starts the app without CSP violations or
// console errors.
import { expect, test } from '@playwright/test';
import { ErrorMonitor } from '../pages/errors';

const pages = [
  { path: '', id: 'home' },
  { path: 'lesson/raft-elections/', id: 'lesson:raft-elections' },
  { path: 'sandbox/raft/', id: 'sandbox:raft' },
  { path: 'embed/raft-elections/', id: 'embed:raft-elections' },
];

for (const { path, id } of pages) {
  test(`${id} loads and starts`, async ({ page }) => {
    const errors = await ErrorMonitor.watch(page);
    await page.addInitScript(() => {
      addEventListener('TrunkApplicationStarted', () => (document.documentElement.dataset.started = 'yes'));
    });
    await page.goto(path);
    await expect(page.locator('html')).toHaveAttribute('data-page', id);
    await expect(page.locator('html')).toHaveAttribute('data-started', 'yes');
    await expect(page).toHaveTitle(/Faultline/);
    await page.waitForLoadState('networkidle');
    errors.expectNone();
  });
}

test.describe('without JavaScript', () => {
  test.use({ javaScriptEnabled: false });

  test('lessons are readable and links work', { tag: '@core' }, async ({ page }) => {
    await page.goto('lesson/raft-elections/');
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
    await page.goto('');
    await page.locator('a[href^="lesson/raft-elections/"]').locator('visible=true').first().click();
    await expect(page).toHaveURL(/\/lesson\/raft-elections\/$/);
  });
});

test('an unknown URL returns a 404 page that links home', { tag: '@core' }, async ({ page, baseURL }) => {
  const response = await page.goto('lesson/no-such-lesson/');
  expect(response?.status()).toBe(404);
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  await page.getByRole('main').getByRole('link').click();
  await expect(page).toHaveURL(baseURL!);
});

test('the CSP blocks inline scripts', { tag: '@core' }, async ({ page }) => {
  await page.goto('');
  const ran = await page.evaluate(() => {
    const script = document.createElement('script');
    script.textContent = 'window.inlineScriptRan = true';
    document.head.append(script);
    return 'inlineScriptRan' in window;
  });
  expect(ran).toBe(false);
});
