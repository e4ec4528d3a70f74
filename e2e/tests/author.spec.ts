// A lesson of one's own: from an empty page to its end, at an address, and with what a stranger might send.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FrameLocator, Page } from '@playwright/test';
import { expectClean } from '../pages/clean';
import { expect, test } from '../pages/journey';

const ELSEWHERE = 'https://lessons.example/one.md';

/** The lesson beside the text. */
const beside = (page: Page) => page.frameLocator('iframe');
const field = (page: Page) => page.getByRole('textbox', { name: 'The lesson as text' });
const verdict = (page: Page) => page.locator('.findings');
const question = (frame: FrameLocator) => frame.locator('.answer');

const example = async (page: Page) => (await page.request.get('author/example.md')).text();

/** Has a stranger's server answer with a text. */
async function serve(page: Page, text: string) {
  const headers = { 'Access-Control-Allow-Origin': '*' };
  await page.route(ELSEWHERE, (route) => route.fulfill({ contentType: 'text/markdown', headers, body: text }));
}

test('a lesson is written, played beside its text to its end, checked, and outlives a reload', async ({ page }) => {
  await page.goto('author/');
  await expect(verdict(page)).toContainText('It can be played');
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('Ana is gone');

  // It follows the text, at the step that one is at.
  await beside(page).locator('.answer').first().click();
  await expect(beside(page).getByRole('button', { name: /, right$/ })).toBeVisible();
  await expect(beside(page).locator('#go')).toHaveText('Next');
  await beside(page).locator('#go').click();
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('A slow network');
  await field(page).fill((await field(page).inputValue()).replace('## A slow network', '## A very slow network'));
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('A very slow network');

  // A fault is told at its line, and leads there; the lesson beside it stays.
  const good = await field(page).inputValue();
  await field(page).fill(good.replace('crash Ana\nrun until leader', 'crush Ana\nrun until leader'));
  const line = good.split('\n').indexOf('crash Ana') + 1;
  const fault = page.getByRole('button', { name: `Line ${line} there is no command \`crush\`` });
  await fault.click();
  await expect(field(page)).toBeFocused();
  expect(await field(page).evaluate((field: HTMLTextAreaElement) => field.value.slice(field.selectionStart, field.selectionEnd))).toBe('crush Ana');
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('A very slow network');
  await page.keyboard.type('crash Ana');
  await expect(verdict(page)).toContainText('It can be played');

  await page.getByRole('button', { name: 'Check everything' }).click();
  await expect(verdict(page)).toContainText('It passes all 11 gates');

  await page.reload();
  await expect(field(page)).toHaveValue(good);
  for (const title of ['Ana is gone', 'A very slow network', 'Two who lead']) {
    await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText(title);
    await beside(page).locator('.lesson-step-title').press('Shift+ArrowRight');
  }
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('Two of three can go on without the third.');
  await expect(beside(page).locator('#go')).toHaveText(/Next lesson|All lessons/);
});

test('a lesson that is replaced at once leaves nothing behind, and only the new one is printed', async ({ page }) => {
  await page.goto('author/');
  await expect(question(beside(page)).first()).toBeVisible();
  await page.getByRole('button', { name: 'New', exact: true }).click();
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('What happens');
  const printed = () => {
    dispatchEvent(new Event('beforeprint'));
    return [...document.querySelectorAll('.paper')].map((paper) => paper.textContent);
  };
  await expect.poll(() => beside(page).locator('body').evaluate(printed)).toEqual([expect.stringContaining('What happens')]);
});

test('an empty page becomes a lesson, and what was there can be had back', async ({ page }) => {
  await page.goto('author/');
  await expect(verdict(page)).toContainText('It can be played');
  const before = await field(page).inputValue();
  await page.getByRole('button', { name: 'New', exact: true }).click();
  await expect(field(page)).toHaveValue(/title: My lesson/);
  await expect(beside(page).getByRole('heading', { level: 1 })).toHaveText('What happens');
  await page.getByRole('button', { name: 'Undo' }).click();
  await expect(field(page)).toHaveValue(before);

  const file = { name: 'two.md', mimeType: 'text/markdown', buffer: Buffer.from(before.replace('One of three', 'Two of five')) };
  await page.locator('input[type=file]').setInputFiles(file);
  await expect(field(page)).toHaveValue(/title: Two of five/);
  const saved = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  const download = await saved;
  expect(download.suggestedFilename()).toBe('one-of-three.md');
  expect(readFileSync(await download.path(), 'utf8')).toBe(await field(page).inputValue());
});

test('on a phone the text and the lesson take turns', { tag: '@phone' }, async ({ page }) => {
  await page.goto('author/');
  await expect(field(page)).toBeVisible();
  await page.getByRole('tab', { name: 'Lesson' }).click();
  await expect(question(beside(page)).first()).toBeVisible();
  await expect(field(page)).toBeHidden();
});

test('the page for authors is clean', { tag: '@everywhere' }, async ({ page }) => {
  await page.goto('author/');
  await expect(verdict(page)).toContainText('It can be played');
  await expectClean(page, 'the page for authors');
  await page.goto('guide/');
  await expectClean(page, 'the guide');
});

test('a lesson from anywhere is played under its own name, and the course knows nothing of it', async ({ page, player }) => {
  const text = await example(page);
  // It calls itself as one of the course.
  await serve(page, text.replace('slug: one-of-three', 'slug: lost-message'));
  await page.goto(`play/?lesson=${encodeURIComponent(ELSEWHERE)}`);
  await player.ready();
  await expect(page.locator('.top')).toContainText('One of three');
  await expect(player.lesson.locator('..')).toContainText('A lesson from lessons.example');
  await player.lesson.locator('.answer').first().click();
  await player.see();
  await page.keyboard.press('Shift+ArrowRight');
  await player.expectStep(2, 3);
  await page.reload();
  await player.ready();
  await player.expectStep(2, 3);
  expect(await page.evaluate(() => localStorage.getItem('faultline.progress'))).toBeNull();

  await page.getByRole('link', { name: 'See its text' }).click();
  await expect(field(page)).toHaveValue(/slug: lost-message/);
});

const hostile: [string, (text: string) => string, RegExp][] = [
  ['markup', (text) => text.replace('Nobody has left now.', '<img src=x onerror=alert(1)>'), /Line \d+: HTML cannot stand in a lesson/],
  ['a script for an address', (text) => text.replace('Nobody has left now.', '[x](javascript:alert(1))'), /is no target for a link/],
  ['a million clients', (text) => text.replace('clients: 0', 'clients: 1000000'), /clients/],
  ['a thousand nodes too many', (text) => text.replace('nodes: 3', 'nodes: 2000'), /2000/],
  ['no lesson at all', () => '<!doctype html><title>404</title>', /begins with front matter/],
  ['far too much', () => '---\n'.padEnd(5_000_000, 'x'), /longer than 256 KB/],
];
for (const [what, made, right] of hostile) {
  test(`a stranger’s lesson with ${what} is refused with a sentence`, async ({ page }) => {
    await serve(page, made(await example(page)));
    await page.goto(`play/?lesson=${encodeURIComponent(ELSEWHERE)}`);
    await expect(page.getByRole('heading', { name: 'This lesson cannot be played' })).toBeVisible();
    await expect(page.getByRole('main')).toContainText(right);
    await expect(page.locator('img')).toHaveCount(0);
  });
}

test('a run that never ends is given up, and the page goes on', async ({ page }) => {
  const text = (await example(page)).replace('crash Ana\nrun until leader\n```', 'run 3600s\n```');
  await serve(page, text);
  await page.clock.install();
  await page.goto(`play/?lesson=${encodeURIComponent(ELSEWHERE)}`);
  // The page's clock is put forward: a quick machine would play even this hour within the ten seconds.
  const said = async () => {
    await page.clock.fastForward(5_000);
    return page.getByRole('main').textContent();
  };
  await expect.poll(said, { intervals: [50] }).toContain('it takes longer than 10 seconds to play once');
  await page.getByRole('link', { name: 'See its text' }).click();
  await expect(field(page)).toHaveValue(/run 3600s/);
});

test('a server that does not answer, or lets nobody read its lessons, is named', async ({ page, trouble }) => {
  trouble.allow(/ERR_FAILED/);
  await page.route(ELSEWHERE, (route) => route.abort());
  await page.goto(`play/?lesson=${encodeURIComponent(ELSEWHERE)}`);
  await expect(page.getByText('lessons.example does not answer, or does not let other sites read it')).toBeVisible();
});

test('the guide’s whole lesson is the one that the editor begins with', async ({ page }) => {
  const guide = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'authoring.md'), 'utf8');
  expect(guide).toContain(await example(page));
});
