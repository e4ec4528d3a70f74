// Printing a lesson produces a worksheet, no matter how much of the app has loaded.
import { writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import type { Locator, Page } from '@playwright/test';
import { createHandout } from '../pages/handout';
import { expect, holdRequests, test } from '../pages/fixtures';

/** Starts printing and returns the worksheet, which must exist by the time the event has been handled. */
async function startPrinting(page: Page): Promise<Locator> {
  const worksheetCount = await page.evaluate(() => {
    dispatchEvent(new Event('beforeprint'));
    return document.querySelectorAll('.paper').length;
  });
  expect(worksheetCount).toBe(1);
  await page.emulateMedia({ media: 'print' });
  return page.locator('.paper');
}

async function finishPrinting(page: Page) {
  await page.evaluate(() => dispatchEvent(new Event('afterprint')));
  await page.emulateMedia({ media: 'screen' });
  await expect(page.locator('.paper')).toHaveCount(0);
}

/** Prints `message-loss`, checks the result, and returns the worksheet's text. */
async function expectWorksheet(page: Page, baseURL: string): Promise<string> {
  const worksheet = await startPrinting(page);
  await expect(page.locator('body > :not(.paper):visible, .app:visible')).toHaveCount(0);
  await expect(worksheet).toContainText(`${baseURL}lesson/message-loss/`);
  const steps = worksheet.locator('.paper-step');
  await expect(steps).toHaveCount(8);
  await expect(steps.first()).toContainText('What does Bo notice?');
  await expect(steps.first().locator('.scene .node').filter({ hasText: 'Ana' }), 'the stage is drawn').toBeVisible();
  const answers = worksheet.locator('.paper-answers');
  await expect(answers).toHaveCSS('break-before', 'page');
  await expect(answers.locator('.paper-answer').first()).toContainText('Nothing');
  await expect(answers.locator('.scene .note').first()).toBeVisible();
  await expect(answers.locator('.scene .banner').first()).toBeVisible();
  const text = await worksheet.innerText();
  await finishPrinting(page);
  return text;
}

const waitForLiveWorksheet = (page: Page) => page.waitForSelector('html[data-printable]', { state: 'attached' });

test('printing shows the worksheet and leaves the run unchanged', { tag: '@core' }, async ({ page, player, baseURL }) => {
  await player.openLesson('message-loss');
  await waitForLiveWorksheet(page);
  const digest = await player.digest();
  await expectWorksheet(page, baseURL!);
  await expect(player.stage).toBeVisible();
  expect(await player.digest()).toBe(digest);
});

for (const [path, pending, file] of [
  ['lesson/message-loss/', 'any module', /\/(start|faultline-app)-[^/]+$/],
  ['lesson/message-loss/?step=3', 'the main bundle', /_bg\.wasm$/],
  ['lesson/message-loss/', 'the printing code', /\/panels-[^/]+\.wasm$/],
  ['lesson/message-loss/', 'the full stylesheet', /\/style-[^/]+\.css$/],
  ['embed/message-loss/', 'the main bundle', /_bg\.wasm$/],
] as const) {
  test(`${path} prints the same worksheet before ${pending} has loaded`, async ({ page, player, baseURL, errors }) => {
    errors.allow(/preloaded using link preload/);
    const release = await holdRequests(page, file);
    await page.goto(path, { waitUntil: 'commit' });
    await page.waitForFunction(() => document.readyState !== 'loading');
    if (pending === 'the printing code') await player.ready();
    if (pending === 'the full stylesheet') await waitForLiveWorksheet(page);
    const earlyText = await expectWorksheet(page, baseURL!);
    release();
    await waitForLiveWorksheet(page);
    expect(await expectWorksheet(page, baseURL!)).toBe(earlyText);
  });
}

test('a handout prints its worksheet before the app has started', async ({ page, baseURL }, info) => {
  await page.goto('lesson/message-loss/');
  await writeFile(info.outputPath('handout.html'), await createHandout(page, 'html', ['message-loss']));
  await page.addInitScript(() => {
    WebAssembly.instantiateStreaming = () => new Promise(() => Object.assign(window, { stalled: true }));
  });
  await page.goto(pathToFileURL(info.outputPath('handout.html')).href);
  await page.waitForFunction(() => 'stalled' in window);
  await expectWorksheet(page, baseURL!);
});

test('an ordering exercise prints its operations without the solution', async ({ page, player }) => {
  await player.openLesson('linearizability');
  await waitForLiveWorksheet(page);
  const step = (await startPrinting(page)).locator('.paper-step').first();
  const history = step.locator('.order');
  await expect(history.getByText('read 0–0', { exact: true })).toBeVisible();
  await expect(history.getByRole('slider', { includeHidden: true }).first()).toBeHidden();
  await expect(step).toContainText('Number them so that one order explains every answer.');
});
