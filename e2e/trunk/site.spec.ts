// Trunk's build is a complete site.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../pages/fixtures';

test('a lesson opens from the home page, with its styles, and can be played', async ({ page, player }) => {
  await player.openHome();
  await page.getByRole('link', { name: /^Message loss/ }).first().click();
  await player.ready();
  await expect(page.locator('body')).toHaveCSS('font-family', /Figtree/);
  await player.option('Nothing unusual').first().click();
  await expect(player.lesson.getByRole('button', { name: 'Nothing unusual, right' })).toBeVisible();

  await page.goto('lab/echo/');
  await expect(page.getByRole('textbox', { name: 'Your code' })).toBeVisible();
  expect((await page.request.get('lesson/message-loss/lesson.xx.json')).status()).toBe(404);
});

test('saving a file reloads the page', async ({ page }) => {
  const stylesheet = join(import.meta.dirname, '../../style/trunk-test.css');
  await Promise.all([page.waitForEvent('websocket'), page.goto('glossary/')]);
  try {
    writeFileSync(stylesheet, 'body { order: 7; }\n');
    await expect(page.locator('body')).toHaveCSS('order', '7', { timeout: 0 });
  } finally {
    rmSync(stylesheet);
  }
});
