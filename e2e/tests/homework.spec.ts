// The teachers' page, and homework from the link to the CSV. crates/homework tests the grading rules.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { Exchange } from '../pages/exchange';
import { expect, holdRequests, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

const ECHO = readFileSync(join(import.meta.dirname, '../../crates/lab/exercises/01-echo/solution.js'), 'utf8');

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const file = (name: string, text: string) => ({ name, mimeType: 'application/json', buffer: Buffer.from(text) });

/** Returns the messages to deliver, in order, to solve "Two writers". */
const twoWriters = (player: Player) => [player.handle(/^Request.* from Bank to Shop/i), player.handle(/^Ack.* from Shop to Bank/i)];

async function chooseFiles(page: Page, label: string, files: ReturnType<typeof file>[]) {
  const chooser = page.waitForEvent('filechooser');
  await button(page, label).click();
  await (await chooser).setFiles(files);
}

async function enterId(page: Page, id: string) {
  await page.getByLabel('Student ID').fill(id);
  await page.keyboard.press('Enter');
}

test('the teachers’ page finds a lesson by its lecture and shows its notes', async ({ page }) => {
  await page.goto('teach/');
  await page.getByRole('searchbox').fill('memcached at facebook');
  const lesson = page.locator('[data-item]:visible');
  await expect(lesson).toHaveCount(1);
  await lesson.locator('summary').click();
  await expect(lesson.getByText('expect a faster database')).toBeVisible();
  await expectAccessible(page, 'teach');
});

test('a challenge counts even if the student leaves during the winning move', async ({ page, player }) => {
  await page.goto('homework/new/?from=lamport-clocks');
  await page.goto(await page.getByLabel('Link for students').inputValue());
  await enterId(page, 'Ana');
  await page.getByRole('link', { name: 'Solve Two writers' }).click();
  await player.ready();
  const [first, last] = twoWriters(player);
  await first.press('Enter');
  await player.finishRun();
  await expect(last).toBeVisible();
  // Without frames, the move never plays out.
  await page.evaluate(() => (window.requestAnimationFrame = () => 0));
  await last.dispatchEvent('click');
  expect((await player.status()).phase).toBe('do');
  await page.goBack();
  await expect(page.getByRole('heading', { name: '1 of 1 solved' })).toBeVisible();
});

test('an assignment is set, solved, moved to another browser and graded', async ({ page, context, player }) => {
  test.slow();
  const download = async (label: string) =>
    (await new Exchange(page).download(() => button(page, label).click())).content.toString();

  await page.goto('homework/new/?from=lamport-clocks');
  await page.getByRole('searchbox').fill('Ana taps again');
  await page.getByRole('checkbox').check();
  await button(page, 'Remove Ana taps again').click();
  await page.getByRole('searchbox').fill('lab/echo');
  await page.getByRole('checkbox').check();
  await page.getByRole('searchbox').fill('lab/broadcast');
  await page.getByRole('checkbox').check();
  // With this title, ana and =eve draw the first two items, and bo the last two.
  await page.getByLabel('Title').fill('Week 16');
  await page.getByLabel('Give each student').fill('4');
  await expect(page.getByRole('alert')).toContainText('from 1 to 3');
  await page.getByLabel('Give each student').fill('2');
  await expect(page.getByText('3 variants')).toBeVisible();
  await expect(page.getByLabel('Link for students')).toHaveValue(/Week\+16&.*&draw=2/);
  const link = await page.getByLabel('Link for students').inputValue();
  await expectAccessible(page, 'editor');

  await page.goto(link);
  await enterId(page, 'Ana');
  await page.getByRole('link', { name: 'Solve Two writers' }).click();
  for (const message of twoWriters(player)) await message.click();
  await expect(page.getByText('Saved', { exact: true })).toBeVisible({ timeout: 30_000 });
  await page.locator('#go').click();

  await page.getByRole('link', { name: 'Solve Echo' }).click();
  await page.getByRole('textbox', { name: 'Your code' }).press('ControlOrMeta+a');
  await page.keyboard.insertText(ECHO);
  await expect(page.getByRole('textbox', { name: 'Your code' })).not.toContainText('???');
  await page.getByRole('link', { name: 'Back to the assignment' }).first().click();
  await expect(page.getByRole('heading', { name: '2 of 2 solved' })).toBeVisible({ timeout: 30_000 });
  await expectAccessible(page, 'student');
  const ana = await download('Download my file');

  await button(page, 'Change ID').click();
  await enterId(page, 'bo');
  await expect(page.getByText('Not started')).toHaveCount(2);
  const bo = await download('Download my file');
  // The address of someone else's item leads back to the student's own.
  await page.goto(`${link}&solve=lamport-clocks/two-writers`);
  await expect(page.getByRole('link', { name: /^Solve/ })).toHaveText(['Solve Echo', /^Solve Broadcast/]);
  await button(page, 'Change ID').click();
  await enterId(page, 'ana');
  expect(await download('Download my file')).toBe(ana);

  await page.evaluate(() => localStorage.clear());
  await page.goto('homework/');
  await chooseFiles(page, 'Continue from a file', [file('ana.json', ana)]);
  await expect(page.getByRole('heading', { name: '2 of 2 solved' })).toBeVisible({ timeout: 30_000 });

  // The worker can't finish without the lesson, which leaves time to cancel.
  const release = await holdRequests(page, '**/lesson.json');
  await page.goto(link.replace('?', 'grade/?'));
  const forged = ana.replace('"ana"', '"=eve"');
  await chooseFiles(page, 'Choose files', [file('1.json', ana), file('2.json', ana.slice(0, 200)), file('3.json', forged), file('4.json', bo)]);
  await button(page, 'Cancel').click();
  await expect(page.getByText('Not fully graded')).toBeVisible();
  release();
  await button(page, 'Grade the rest').click();
  await expect(page.getByRole('heading', { name: '4 files · 2 need attention' })).toBeVisible({ timeout: 30_000 });
  await expect(button(page, 'Grade the rest')).toBeHidden();
  await expect(page.getByText('Two writers: The run wasn’t made with this student’s variant.')).toBeVisible();
  await expectAccessible(page, 'grading');
  const rows = (await download('Download CSV')).trim().split('\r\n');
  expect(rows.slice(1).map((row) => row.split(',').slice(0, 8).join())).toEqual([
    'ana,1.json,graded,2,2,1,1,',
    ',2.json,unreadable,0,2,,,',
    "'=eve,3.json,rejected,0,2,0,0,",
    'bo,4.json,graded,0,2,,0,0',
  ]);

  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'Two writers: Solved in 2 moves.' }).click();
  const run = await opened;
  await expect(run.getByRole('heading', { name: 'Two writers' })).toBeVisible();
  await expect(run.getByRole('banner')).toContainText(/Run by ana.*Solved/);
  await expect(run.getByRole('list', { name: 'Moves' }).getByRole('button')).toHaveCount(2);
  // The first frame already has the lesson's labels instead of the protocol's.
  await expect(run.getByRole('region', { name: 'Stage' })).toContainText('Request 1');
  await expect(run.getByRole('button', { name: 'Replay', exact: true })).toBeVisible();
});
