// Without WebAssembly, every interactive page explains the problem and how to fix it.
import { writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import type { Frame, Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { createHandout } from '../pages/handout';
import { expect, test } from '../pages/fixtures';
import { StrictLms } from '../pages/platform';

const PAGES = [
  '', 'lesson/message-loss/', 'lesson/message-loss/?step=2', 'sandbox/raft/', 'embed/message-loss/',
  'embed/message-loss/?show=stage', 'embed/free/raft/', 'puzzles/charge-her-twice/', 'trace/', 'incidents/late-write/', 'author/', 'play/',
];

/** Removes the WebAssembly API, as Apple's Lockdown Mode does. */
const removeWebAssembly = (page: Page) => page.addInitScript(() => Reflect.deleteProperty(globalThis, 'WebAssembly'));

/** Adds the Content Security Policy of a host that doesn't allow WebAssembly. */
function blockWebAssembly(page: Page) {
  return page.route(({ pathname }) => pathname.endsWith('/'), async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, headers: { ...response.headers(), 'content-security-policy': "script-src 'self'" } });
  });
}

async function expectExplanation(page: Page | Frame) {
  const alert = page.getByRole('alert');
  await expect(alert, page.url()).toContainText(/needs WebAssembly.*Lockdown Mode/);
  await expect(alert).toBeInViewport();
  await expect(page.locator('a, button').filter({ hasText: /^Try again$/ })).toHaveCount(0);
}

for (const [name, disable] of [['missing', removeWebAssembly], ['blocked by the host', blockWebAssembly]] as const) {
  test(`every page explains that WebAssembly is ${name}`, async ({ page, errors }) => {
    errors.allow(/wasm-eval|preloaded using link preload/);
    await disable(page);
    for (const path of PAGES) {
      await page.goto(path);
      await expectExplanation(page);
      await expect(page.getByRole('heading', { level: 1 }), 'the static text is readable').toBeVisible();
    }
  });
}

test('the explanation is accessible and translated', async ({ page, errors }) => {
  errors.allow(/preloaded using link preload/);
  await removeWebAssembly(page);
  await page.goto('lesson/message-loss/?lang=es');
  await expect(page.getByRole('alert')).toContainText('necesita WebAssembly');
  await expectAccessible(page, 'the explanation');
});

test('handouts and SCORM packages explain that WebAssembly is missing', async ({ page }, info) => {
  await page.goto('lesson/message-loss/');
  const single = await createHandout(page, 'html', ['message-loss']);
  const chapter = await createHandout(page, 'html', ['message-loss', 'partial-failure']);
  const lms = new StrictLms(await createHandout(page, 'scorm-1.2', ['message-loss']), '1.2');
  await removeWebAssembly(page);
  for (const [html, query] of [[single, ''], [chapter, ''], [chapter, '?lesson=partial-failure']] as const) {
    await writeFile(info.outputPath('handout.html'), html);
    await page.goto(pathToFileURL(info.outputPath('handout.html')).href + query);
    await expectExplanation(page);
  }
  await expectExplanation((await lms.launch(page)).lesson);
  lms.close();
});

test('a failed download offers a retry instead of blaming WebAssembly', async ({ page, player, errors }) => {
  errors.allow(/faultline-app-|Failed to fetch|ERR_FAILED|preloaded using link preload/);
  await page.route(/_bg\.wasm$/, (route) => route.abort());
  await page.goto('sandbox/raft/');
  await expect(page.getByRole('alert')).toContainText('Check your connection');
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Try again' }).click();
  await player.ready();
});
