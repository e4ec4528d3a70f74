// The teachers' page, and homework from the link to the student's file. See also grading.spec.ts.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { Exchange } from '../pages/exchange';
import { expect, test } from '../pages/fixtures';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../crates', path), 'utf8');
const ECHO = read('lab/exercises/01-echo/solution.js');
const OWN_EXERCISE = read('lab/exercises/01-echo/exercise.md').replace('title: Echo', 'title: Parrot');
// Without its variants, the puzzle has the same solution for every ID.
const OWN_PUZZLE = read('lessons/content/puzzles/charge-her-twice.md').split('## Variants')[0].replace('title: Charge her twice', 'title: Pay again');

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const file = (name: string, text: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });

async function chooseFiles(page: Page, label: string, files: ReturnType<typeof file>[]) {
  const chooser = page.waitForEvent('filechooser');
  await button(page, label).click();
  await (await chooser).setFiles(files);
}

async function enterId(page: Page, id: string) {
  await page.getByLabel('Student ID').fill(id);
  await page.keyboard.press('Enter');
}

/** Opens the link in the editor, and enters an ID. */
async function openAsStudent(page: Page, id: string) {
  await page.goto(await page.getByLabel('Link for students').inputValue());
  await enterId(page, id);
}

async function solveEcho(page: Page, title: string) {
  await page.getByRole('link', { name: `Solve ${title}` }).click();
  await page.getByRole('textbox', { name: 'Your code' }).press('ControlOrMeta+a');
  await page.keyboard.insertText(ECHO);
  await expect(page.getByRole('textbox', { name: 'Your code' })).not.toContainText('???');
  await page.getByRole('link', { name: 'Back to the assignment' }).first().click();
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

test('a lesson’s puzzles are preselected, and a pool needs a possible draw', async ({ page }) => {
  await page.goto('homework/new/?from=idempotency-keys');
  await expect(page.getByRole('checkbox', { name: /^Charge her twice/ })).toBeChecked();
  await page.getByRole('checkbox', { name: /^Echo/ }).check();
  await page.getByLabel('Give each student').fill('31');
  await expect(page.getByRole('alert')).toContainText('must be from 1 to');
  await page.getByLabel('Give each student').fill('1');
  await expect(page.getByLabel('Link for students')).toHaveValue(/&draw=1&/);
  await openAsStudent(page, 'Ana');
  await expect(page.getByRole('link', { name: /^Solve/ })).toHaveCount(1);
});

test('an assignment is set, solved and moved to another browser', async ({ page, player }) => {
  test.slow();
  await page.goto('homework/new/');
  await page.getByRole('checkbox', { name: /^Charge her twice/ }).check();
  await page.getByRole('checkbox', { name: /^Echo/ }).check();
  await page.getByLabel('Points for Echo').fill('4');
  await page.getByLabel('Instructions').fill('Use your username.');
  await page.getByLabel('Due date').fill('Friday');
  await expect(page.getByLabel('Link for students')).toHaveValue(/lab\/echo:4&due=Friday&.*#with=/);
  await expectAccessible(page, 'editor');

  await openAsStudent(page, 'Ana');
  await expect(page.getByText('Due: Friday')).toBeVisible();
  await page.getByRole('link', { name: 'Solve Charge her twice' }).click();
  await player.ready();
  const saved = page.getByText('Saved', { exact: true });
  const par = Number((await player.lesson.getByText(/^Par \d+$/).textContent())!.slice(4));
  for (let move = 0; move < par; move++) await player.followHint();
  await expect(saved).toBeVisible();
  await page.locator('#go').click();
  await expect(page.getByRole('heading', { name: '1 of 2 solved · 1 of 5 points' })).toBeVisible({ timeout: 30_000 });

  await solveEcho(page, 'Echo');
  const fullScore = page.getByRole('heading', { name: '2 of 2 solved · 5 of 5 points' });
  await expect(fullScore).toBeVisible({ timeout: 30_000 });
  await expect(page.getByText('Use your username.')).toBeVisible();
  await expectAccessible(page, 'student');
  const ana = (await new Exchange(page).download(() => button(page, 'Download my file').click())).content.toString();

  await button(page, 'Change ID').click();
  await enterId(page, 'bo');
  await expect(page.getByText('Not started')).toHaveCount(2);

  await page.evaluate(() => localStorage.clear());
  await page.goto('homework/');
  await chooseFiles(page, 'Continue from a file', [file('ana.json', ana)]);
  await expect(fullScore).toBeVisible({ timeout: 30_000 });
});

test('a teacher’s own files travel in the link, and hints can be off', async ({ page, player }) => {
  test.slow();
  await page.goto('homework/new/');
  await chooseFiles(page, 'Add a puzzle file', [file('notes.md', 'Just some notes.')]);
  await expect(page.getByRole('alert')).toContainText('notes.md can’t be added: line 1', { timeout: 30_000 });
  await chooseFiles(page, 'Add a puzzle file', [file('puzzle.md', OWN_PUZZLE)]);
  await expect(page.getByLabel('Points for Pay again')).toBeVisible({ timeout: 30_000 });
  await chooseFiles(page, 'Add an exercise file', [file('exercise.md', OWN_EXERCISE)]);
  await expect(page.getByLabel('Points for Parrot')).toBeVisible();
  await page.getByLabel('Turn hints off').check();
  await expect(page.getByLabel('Link for students')).toHaveValue(/&hints=off&/);

  await openAsStudent(page, 'Ana');
  await solveEcho(page, 'Parrot');
  await expect(page.getByRole('heading', { name: '1 of 2 solved' })).toBeVisible({ timeout: 30_000 });
  await page.getByRole('link', { name: 'Solve Pay again' }).click();
  await expect(player.handle('Pay $30')).toBeVisible({ timeout: 30_000 });
  await expect(player.lessonButton('Hint')).toBeHidden();
  await expect(button(page, 'Details')).toBeHidden();
});
