// The teachers' page, and homework from the link to the student's file. See also grading.spec.ts.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { Exchange } from '../pages/exchange';
import { expect, test } from '../pages/fixtures';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../content', path), 'utf8');
const ECHO = read('exercises/01-echo/solution.js');
const OWN_EXERCISE = read('exercises/01-echo/exercise.md').replace('title: Echo', 'title: Parrot');
// Without its variants, the puzzle has the same solution for every ID.
const OWN_PUZZLE = read('puzzles/charge-her-twice.md').split('## Variants')[0].replace('title: Charge her twice', 'title: Pay again');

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

const editor = (page: Page) => page.getByRole('textbox', { name: 'Your code' });

/** Follows a link to an exercise, replaces its code and comes back. */
async function writeCode(page: Page, link: string, code: string) {
  await page.getByRole('link', { name: link }).click();
  await editor(page).press('ControlOrMeta+a');
  await page.keyboard.insertText(code);
  await expect(editor(page)).not.toContainText('???');
  await expect(editor(page)).toContainText(code.trim().split('\n')[0]);
  await page.getByRole('link', { name: 'Back to the assignment' }).first().click();
}

const solveEcho = (page: Page, title: string) => writeCode(page, `Solve ${title}`, ECHO);

async function downloadFile(page: Page) {
  return (await new Exchange(page).download(() => button(page, 'Download my file').click())).content.toString();
}

/** Creates an assignment of Echo alone, and stays in the editor. */
async function assignEcho(page: Page) {
  await page.goto('homework/new/');
  await page.getByRole('checkbox', { name: /^Echo/ }).check();
  await page.getByLabel('Title', { exact: true }).fill('Week 1');
  await expect(page.getByLabel('Link for students')).toHaveValue(/title=Week\+1&/);
}

const expectSolved = (page: Page, count: number) =>
  expect(page.getByRole('heading', { name: `${count} of 1 solved` })).toBeVisible({ timeout: 30_000 });

test('the teachers’ page finds a lesson by its lecture and shows its notes', { tag: '@core' }, async ({ page }) => {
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

test('an assignment is set, solved and moved to another browser', { tag: '@core' }, async ({ page, player }) => {
  test.slow();
  await page.goto('homework/new/');
  await page.getByRole('checkbox', { name: /^Charge her twice/ }).check();
  await page.getByRole('checkbox', { name: /^Echo/ }).check();
  await page.getByLabel('Points for Echo').fill('2.5');
  await expect(page.getByRole('listitem').getByRole('alert')).toHaveText('Enter a whole number from 1 to 100.');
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
  const ana = await downloadFile(page);

  await button(page, 'Change ID').click();
  await enterId(page, 'bo');
  await expect(page.getByText('Not started')).toHaveCount(2);

  await page.evaluate(() => localStorage.clear());
  await page.goto('homework/');
  await chooseFiles(page, 'Continue from a file', [file('ana.json', ana)]);
  await expect(fullScore).toBeVisible({ timeout: 30_000 });
});

test('a teacher’s own defense is accepted only if some design survives', async ({ page }) => {
  test.slow();
  const defense = read('puzzles/blind-voters.md').split('## Attacks')[0].replace('title: Blind voters', 'title: Any leader');
  const impossible = defense.replace(/eventually: .*/, 'eventually: { observe: { name: s1.last-entry, is: caviar } }');
  await page.goto('homework/new/');
  await chooseFiles(page, 'Add a puzzle file', [file('impossible.md', impossible)]);
  await expect(page.getByRole('alert')).toContainText('none of its designs', { timeout: 90_000 });
  await chooseFiles(page, 'Add a puzzle file', [file('defense.md', defense)]);
  await expect(page.getByLabel('Points for Any leader')).toBeVisible({ timeout: 90_000 });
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
  await page.keyboard.press('w');
  await page.waitForLoadState('networkidle');
  await expect(player.lesson).toBeVisible();
});

test('a file neither overwrites newer code nor brings in a classmate’s', async ({ page }) => {
  test.slow();
  await assignEcho(page);
  await openAsStudent(page, 'Ana');
  await writeCode(page, 'Solve Echo', '// An early attempt');
  await expectSolved(page, 0);
  const early = await downloadFile(page);
  await writeCode(page, 'Continue Echo', `// The final version\n${ECHO}`);
  await expectSolved(page, 1);

  await chooseFiles(page, 'Continue from a file', [file('early.json', early)]);
  await button(page, 'Keep this browser’s code').click();
  expect(await downloadFile(page)).toContain('The final version');
  await chooseFiles(page, 'Continue from a file', [file('early.json', early)]);
  await button(page, 'Use the file’s code').click();
  await expectSolved(page, 0);
  await page.getByRole('link', { name: 'Continue Echo' }).click();
  await expect(editor(page)).toContainText('An early attempt', { timeout: 30_000 });
  await button(page, 'Earlier draft').click();
  await expect(editor(page)).toContainText('The final version');
  await page.getByRole('link', { name: 'Back to the assignment' }).first().click();
  await expectSolved(page, 1);

  await chooseFiles(page, 'Continue from a file', [file('copy.json', early.replace('"ana"', '"eve"'))]);
  await expect(page.getByRole('alert')).toContainText('saved under another ID');
  expect(JSON.parse(await downloadFile(page))).toEqual(expect.objectContaining({ student: 'eve', answers: {} }));
});

test('work under a link with hints doesn’t count under one without', async ({ page }) => {
  test.slow();
  await assignEcho(page);
  const link = page.getByLabel('Link for students');
  const withHints = await link.inputValue();
  await page.getByLabel('Turn hints off').check();
  await expect(link).toHaveValue(/&hints=off&/);
  const withoutHints = await link.inputValue();

  await page.goto(withHints);
  await enterId(page, 'Ana');
  await solveEcho(page, 'Echo');
  await expectSolved(page, 1);
  await page.goto(withoutHints);
  await expectSolved(page, 0);
  await expect(page.getByText('doesn’t count here')).toBeVisible();

  await button(page, 'Change ID').click();
  await enterId(page, 'bo');
  await solveEcho(page, 'Echo');
  await expectSolved(page, 1);
  await page.goto(withHints);
  await expectSolved(page, 1);
});

test('an assignment’s lab page names the student, can’t be shared and accepts a paste', async ({ page }) => {
  test.slow();
  await assignEcho(page);
  await openAsStudent(page, 'Ana');
  await page.getByRole('link', { name: 'Solve Echo' }).click();
  await editor(page).press('ControlOrMeta+a');
  await expect(page.getByText('ana · Week 1')).toBeVisible();
  await expect(button(page, 'Share')).toHaveCount(0);
  await expect(button(page, 'Embed')).toHaveCount(0);
  // The paste removes its target, a highlighted token, before the event reaches the window.
  await page.locator('.cm-line span').last().evaluate((token) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', '// pasted');
    token.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
  });
  await expect(editor(page)).toContainText('// pasted');
  // Judging takes longer than failing to open the text would.
  await button(page, 'Try to break my code').click();
  await expect(page.locator('.lab-result.failed').first()).toBeVisible({ timeout: 30_000 });
  await expect(page.getByText('Pasted text')).toHaveCount(0);
});
