// An update never silently changes a grade or a link. The command's tests use the same fixtures, so these also show that
// fingerprints are the same natively and in WebAssembly. crates/homework tests the rules.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { findCli } from '../pages/cli';
import { Exchange } from '../pages/exchange';
import { expect, test } from '../pages/fixtures';

const fixture = (name: string) => readFileSync(join(import.meta.dirname, '../../crates/cli/tests/compatibility', name), 'utf8').trim();
const assignmentOn = (page: string) => fixture('assignment.txt').replace('?', `${page}?`);
const fingerprints = (link: string) => new URLSearchParams(link.split('?')[1]).get('fingerprints');
const CHANGED_RUN = 'This link was made with another version of Faultline';

async function upload(page: Page, text: string) {
  await page.locator('input[type=file]').setInputFiles({ name: 'ana.json', mimeType: 'application/json', buffer: Buffer.from(text) });
}

/** Serves "Charge her twice" as an update might, with one more timeout to spend. */
async function updatePuzzle(page: Page) {
  await page.route('**/charge-her-twice/lesson.json', async (route) => {
    const json = await (await route.fetch()).json();
    json.steps[0].task.budget[0][1]++;
    await route.fulfill({ json });
  });
}

test('an earlier build’s homework is graded, even if it names a language that doesn’t exist', { tag: '@core' }, async ({ page }) => {
  await page.goto(assignmentOn('grade/'));
  await upload(page, fixture('homework.json').replace('"moves":', '"language": "zz", "moves":'));
  await expect(page.getByRole('heading', { name: '1 file graded' })).toBeVisible();
  await expect(page.getByRole('row', { name: /ana.*3 \/ 4/ })).toHaveCount(1);
});

test('a changed item isn’t graded until the teacher accepts the change', async ({ page }) => {
  await updatePuzzle(page);
  await page.goto(assignmentOn('grade/'));
  await upload(page, fixture('homework.json'));
  await expect(page.getByRole('row', { name: /ana.*2 \/ 4/ })).toContainText('Charge her twice: Not graded, because it has changed');
  await expectAccessible(page, 'a changed item');

  await page.goto((await page.getByRole('link', { name: 'Open the assignment editor' }).getAttribute('href'))!);
  const warning = page.getByText('has changed “Charge her twice” since your link was made');
  await expect(warning).toBeVisible();
  await page.reload();
  await expect(warning).toBeVisible();
  await page.getByRole('link', { name: 'Open the grading page' }).click();
  await page.getByRole('heading', { name: 'Grade homework' }).waitFor();
  await upload(page, fixture('homework.json'));
  await expect(page.getByRole('row', { name: /ana.*3 \/ 4/ })).toContainText('Other version');
});

test('a student is told of a change, and their file records it', async ({ page }) => {
  await updatePuzzle(page);
  await page.goto(assignmentOn(''));
  await upload(page, fixture('homework.json'));
  await expect(page.getByText('has changed “Charge her twice” since this link was made')).toBeVisible();
  const { content } = await new Exchange(page).download(() => page.getByRole('button', { name: 'Download my file' }).click());
  const { build, assignment } = JSON.parse(content.toString());
  const changed = Object.keys(build.fingerprints).filter((item) => build.fingerprints[item] !== assignment.build.fingerprints[item]);
  expect(changed).toEqual(['puzzle/charge-her-twice']);
});

test('the plan’s links have the fingerprints that the editor computes', async ({ page }) => {
  await page.goto('teach/');
  const link = (await page.getByRole('link', { name: /^Link for students/ }).first().getAttribute('href'))!;
  expect(fingerprints(link)).toMatch(/^[0-9a-f]{8}(\.[0-9a-f]{8})+$/);
  await page.goto(link.replace('?', 'new/?'));
  expect(fingerprints(await page.getByLabel('Link for students').inputValue())).toBe(fingerprints(link));
});

test('every item has the same fingerprint on a Spanish page as in the command', async ({ page }) => {
  const cli = findCli();
  test.skip(!cli, 'the faultline command has not been built');
  const MAX_ITEMS = 30;
  await page.goto('homework/new/?lang=es');
  const items = page.locator('.homework-editor > :not(.homework-summary) input[type=checkbox]');
  await expect(items.nth(MAX_ITEMS)).toBeVisible();
  for (let start = 0; start < (await items.count()); start += MAX_ITEMS) {
    const toggle = () => items.evaluateAll((all: HTMLElement[], range) => all.slice(...range).forEach((box) => box.click()), [start, start + MAX_ITEMS]);
    await toggle();
    const link = await page.locator('#homework-link').inputValue();
    const { stdout, stderr } = spawnSync(cli!, ['grade', '-', '--assignment', link], { input: fixture('homework.json'), encoding: 'utf8' });
    expect(stdout).toContain(`,other-assignment,`);
    expect([stderr, fingerprints(link)!.split('.').length]).toEqual(['', Math.min(MAX_ITEMS, (await items.count()) - start)]);
    await toggle();
    await expect(page.locator('#homework-link')).toHaveCount(0);
  }
});

test('a shared run opens with a notice only if its replay differs', { tag: '@core' }, async ({ page, player }) => {
  await page.goto(fixture('changed-run.txt'));
  await player.ready();
  await expect(player.notice(CHANGED_RUN)).toBeVisible();
  const changed = await player.digest();

  // Only the fragment differs, so the page stays.
  await page.goto(fixture('run.txt'));
  await expect.poll(() => player.digest()).not.toBe(changed);
  await expect(player.notice(CHANGED_RUN)).toHaveCount(0);
  expect((await player.call<string>('export', 'link')).split('#')[1]).toBe(fixture('run.txt').split('#')[1]);
  await page.goto(fixture('changed-run.txt'));
  await expect(player.notice(CHANGED_RUN)).toBeVisible();
});

test('lessons and embeds show that notice too', async ({ page, player }) => {
  for (const path of ['lesson/raft-elections/', 'embed/raft-elections/', 'embed/free/raft/']) {
    await page.goto(fixture('changed-run.txt').replace('sandbox/raft/', path));
    await expect(player.notice(CHANGED_RUN)).toBeVisible();
  }
});
