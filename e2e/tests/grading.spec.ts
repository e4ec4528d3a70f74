// The grading page, from the LMS's zip to its gradebook. crates/homework tests the grading rules.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { Exchange } from '../pages/exchange';
import { expect, holdRequests, test } from '../pages/fixtures';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../content', path), 'utf8');
// Without its variants, the puzzle has the same solution for every ID.
const PUZZLE = read('puzzles/charge-her-twice.md').split('## Variants')[0];
const MOVES = ['pay', 'timeout Phone', 'deliver Phone->Bank Request', 'deliver Phone->Bank Request'];
/** The result of `StudentId::lab_variant` for each ID. */
const TAGS = { ana: 1659729450, bo: 4094508086 };

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

function submission(student: keyof typeof TAGS, item: string, answer: object, options = {}) {
  const assignment = { title: 'Week 1', items: [item], options };
  const answers = { [item]: { ...answer, variant: TAGS[student] } };
  return JSON.stringify({ format: 'faultline-homework', version: 1, student, assignment, answers });
}

/** Returns an uncompressed zip. */
function zip(files: Record<string, string>) {
  const words = (...values: number[]) => Buffer.from(new Uint32Array(values).buffer);
  const entries: Buffer[] = [];
  const directory: Buffer[] = [];
  for (const [path, text] of Object.entries(files)) {
    const [name, data, offset] = [Buffer.from(path), Buffer.from(text), Buffer.concat(entries).length];
    const header = Buffer.concat([Buffer.alloc(10), words(crc32(data), data.length, data.length, name.length)]);
    entries.push(words(0x04034b50), header, name, data);
    directory.push(words(0x02014b50), Buffer.alloc(2), header, Buffer.alloc(10), words(offset), name);
  }
  const [body, index, count] = [Buffer.concat(entries), Buffer.concat(directory), Object.keys(files).length];
  return Buffer.concat([body, index, words(0x06054b50, 0, count * 0x10001, index.length, body.length), Buffer.alloc(2)]);
}

async function upload(page: Page, files: Record<string, string | Buffer>) {
  const chooser = page.waitForEvent('filechooser');
  await button(page, 'Choose files').click();
  const payloads = Object.entries(files).map(([name, content]) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(content) }));
  await (await chooser).setFiles(payloads);
}

test('a zip from Canvas is graded into its gradebook', { tag: '@core' }, async ({ page }) => {
  const item = 'own-puzzle/charge-her-twice';
  const ana = submission('ana', item, { moves: MOVES }, { weights: { [item]: 2 }, files: { [item]: PUZZLE } });
  const gradebook =
    'Student,ID,SIS Login ID,Section,Week 1 (7)\r\n    Points Possible,,,,10\r\n"Pérez, Ana",11,ana,A,\r\n"Li, Bo",12,bo,A,\r\n"Roy, Eve",13,eve,A,\r\n';
  await page.goto('homework/grade/');
  await upload(page, {
    'submissions.zip': zip({ 'perezana_11_90_a.json': ana, 'libo_12_91_b.json': ana.slice(0, 200), 'royeve_13_92_a.json': ana }),
    'export.csv': gradebook,
  });
  await expect(page.getByRole('heading', { name: '3 files · 2 need attention' })).toBeVisible({ timeout: 30_000 });
  await expect(page.getByRole('row', { name: /perezana.*2 \/ 2/ })).toHaveCount(1);
  await expect(page.getByRole('list', { name: 'Unreadable file' })).toContainText('Li, Bo: This file can’t be graded');
  await expect(page.getByRole('list', { name: 'No file found' })).toHaveCount(0);
  await expect(page.getByRole('list', { name: 'Check before importing' })).toContainText('Roy, Eve handed in a file with the ID ana');
  await expectAccessible(page, 'grading');
  const { content } = await new Exchange(page).download(() => button(page, 'Download gradebook').click());
  expect(content.toString()).toBe(gradebook.replace('ana,A,', 'ana,A,10'));
});

test('Moodle’s gradebook export is filled in on the teacher’s scale', async ({ page }) => {
  const item = 'own-puzzle/charge-her-twice';
  const gradebook = '"First name","Last name","Email address","Assignment: Week 1 (Real)"\nAna,Pérez,ana@example.com,-\n';
  const download = async () => (await new Exchange(page).download(() => button(page, 'Download gradebook').click())).content.toString();
  await page.goto('homework/grade/');
  await upload(page, { 'a.json': submission('ana', item, { moves: MOVES }, { files: { [item]: PUZZLE } }), 'export.csv': gradebook });
  await expect(page.getByText('1 score filled in.')).toBeVisible({ timeout: 30_000 });
  await expect(page.locator('.homework-roster .notice')).toContainText('100');
  expect(await download()).toContain('ana@example.com,100');
  await page.getByLabel('Maximum grade in Moodle').fill('none');
  await expect(button(page, 'Download gradebook')).toBeDisabled();
  await page.getByLabel('Maximum grade in Moodle').fill('20');
  await expectAccessible(page, 'the maximum grade');
  expect(await download()).toContain('ana@example.com,20');
});

test('grading can be canceled and resumed, and a mark opens the run', async ({ page, context }) => {
  // The worker can't finish without the puzzle, which leaves time to cancel.
  const release = await holdRequests(page, '**/lesson.json');
  await page.goto('homework/grade/');
  await upload(page, { 'ana.json': submission('ana', 'puzzle/charge-her-twice', { moves: [] }) });
  await button(page, 'Cancel').click();
  await expect(page.getByText('Not fully graded')).toBeVisible();
  release();
  await button(page, 'Grade the rest').click();
  await expect(page.getByRole('heading', { name: '1 file graded' })).toBeVisible({ timeout: 30_000 });

  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'Charge her twice: The run doesn’t reach the goal.' }).click();
  await expect((await opened).getByRole('banner')).toContainText('Run by ana');
});

test('code earns partial credit, and a copy of the reference solution is flagged', async ({ page }) => {
  test.slow();
  const code = (name: string) => ({ code: read(`exercises/03-broadcast/${name}.js`).replaceAll('msg', 'request') });
  await page.goto('homework/grade/');
  await upload(page, {
    'ana.json': submission('ana', 'lab/broadcast', code('send-once')),
    'bo.json': submission('bo', 'lab/broadcast', code('solution')),
  });
  await expect(page.getByRole('heading', { name: '2 files · 1 needs attention' })).toBeVisible({ timeout: 60_000 });
  await expect(page.getByRole('link', { name: /Passes 2 of/ })).toHaveText(/^\d+%$/);
  await expect(page.getByRole('row', { name: /bo\.json.*1 \/ 1/ })).toContainText('matches a reference solution');
});

test('the starter’s stages earn nothing, and a mark shows the student’s code without touching drafts', async ({ page }) => {
  test.slow();
  const starter = read('exercises/04-exactly-once/exercise.md').split('## Starter code')[1].split(/```(?:js)?\n/)[1];
  await page.goto('homework/grade/');
  await page.evaluate(() => localStorage.setItem('faultline.lab.work:exactly-once:', '{"draft":"// The teacher wrote this"}'));
  await upload(page, {
    'ana.json': submission('ana', 'lab/exactly-once', { code: `// ana wrote this\n${starter}` }),
    'bo.json': submission('bo', 'lab/exactly-once', { code: `// bo wrote this\n${starter}` }),
  });
  await expect(page.getByRole('heading', { name: '2 files graded' })).toBeVisible({ timeout: 60_000 });
  await expect(page.getByRole('row', { name: /\.json.*0 \/ 1/ })).toHaveCount(2);

  const marks = page.getByRole('link', { name: /Passes 1 of 4.*The starter code passes 1 stage/ });
  const links = await marks.evaluateAll((all) => all.map((link) => (link as HTMLAnchorElement).href));
  const drafts = () => page.evaluate(() => Object.entries(localStorage).filter(([key]) => key.startsWith('faultline.lab.work')));
  const before = await drafts();
  const editor = page.getByRole('textbox', { name: 'Your code' });
  for (const [index, student] of ['ana', 'bo'].entries()) {
    await page.goto(links[index]);
    await expect(page.getByText(`Code by ${student}`)).toBeVisible({ timeout: 30_000 });
    await expect(editor).toContainText(`// ${student} wrote this`, { timeout: 30_000 });
    await button(page, 'Run this code').click();
    await expect(button(page, 'Run this code')).toBeHidden();
    expect(await drafts()).toEqual(before);
  }
  await page.reload();
  await expect(editor).toContainText('// bo wrote this', { timeout: 30_000 });
});
