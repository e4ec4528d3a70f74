// The code lab: judging in the page, bad code, and code that arrives from elsewhere.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { findCli } from '../pages/cli';
import { expect, test } from '../pages/fixtures';
import { savedDraft } from '../pages/storage';

const exerciseFile = (path: string) => readFileSync(join(import.meta.dirname, '../../content/exercises', path), 'utf8');

/** A broadcast that never resends, so one lost message breaks it. */
const FORGETFUL_BROADCAST = exerciseFile('03-broadcast/send-once.js');

/** Returns a solution to the echo exercise with `statement` on line 2. */
const echo = (statement: string) =>
  `export function echo(node, msg) {\n  ${statement}\n  node.reply(msg, { type: 'echo_ok', echo: msg.echo })\n}\n`;

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const editor = (page: Page) => page.getByRole('textbox', { name: 'Your code' });
const results = (page: Page) => page.getByRole('list', { name: 'Results', includeHidden: true });
const failingRun = (page: Page) => page.getByRole('region', { name: 'Shortest failing run' });

/** Replaces the code. `fill` won't do, because CodeMirror may reset the selection just after it gains focus. */
async function write(page: Page, source: string) {
  await editor(page).press('ControlOrMeta+a');
  await page.keyboard.insertText(source);
}

/** Switches panes on a phone. Wider screens show both at once. */
async function showPane(page: Page, name: 'Code' | 'Stage') {
  if (page.viewportSize()!.width < 700) await button(page, name).click();
}

/** Judges `source` and waits for the verdict. */
async function judge(page: Page, source: string) {
  await write(page, source);
  await button(page, 'Try to break my code').click();
  await expect(page.locator('#go')).toHaveText('Try to break my code', { timeout: 60_000 });
}

test.beforeEach(({ page }) => page.emulateMedia({ reducedMotion: 'reduce' }));

test('a lost message breaks a broadcast, as it does on the command line @desktop @phone', async ({ page, player }) => {
  await page.goto('lab/');
  await expect(page.getByRole('link', { name: /^\d+ / })).toHaveCount(12);
  await expectAccessible(page, 'the list of exercises');
  await page.getByRole('link', { name: /^3 Broadcast/ }).click();
  await expect(page.locator('.cm-scroller')).toBeInViewport({ ratio: 1 });
  expect((await page.locator('.cm-scroller').boundingBox())!.height).toBeGreaterThan(page.viewportSize()!.height / 2);
  await judge(page, FORGETFUL_BROADCAST);
  await expect(player.outcome).toContainText('n2 never receives 7');
  await expect(results(page).locator('.passed')).toHaveCount(2);
  await expect(results(page).locator('.failed')).toContainText('Message loss');
  await expect(failingRun(page).getByRole('listitem').nth(2)).toContainText('The network drops that message');
  await expect(failingRun(page).getByRole('listitem').last()).toContainText('n2 has no timer set');
  await expect(page.locator('.lost-message')).toHaveCount(1);
  await expectAccessible(page, 'a failing run');
  await showPane(page, 'Code');
  await expect(page.locator('.cm-offending')).toContainText("node.send(peer, { type: 'gossip', message })");

  await showPane(page, 'Stage');
  await failingRun(page).getByRole('button').first().click();
  await showPane(page, 'Code');
  await expect(page.locator('.cm-executed').first()).toHaveText('export function broadcast(node, msg) {');
  await expect(page.locator('.cm-offending')).toHaveCount(0);

  const cli = findCli();
  test.skip(!cli, 'the faultline command has not been built');
  const { stdout } = spawnSync(cli!, ['lab', 'check', 'broadcast', '-', '--json'], { input: FORGETFUL_BROADCAST, encoding: 'utf8' });
  const report = JSON.parse(stdout);
  await expect(results(page)).toHaveAttribute('data-digest', report.digest);
  await showPane(page, 'Stage');
  await expect(player.outcome).toContainText(report.failure.headline);
  await player.call('seek', { end: true });
  expect(await player.call('digest')).toBe(report.failure.trace);
});

test('an exercise can be explored, reset and solved @desktop', { tag: '@core' }, async ({ page, player }) => {
  await page.goto('lab/echo/');
  await write(page, 'node.');
  await page.keyboard.type('setT');
  await expect(page.getByRole('option', { name: /setTimer/ })).toBeVisible();
  await page.keyboard.press('Escape');
  await button(page, 'Hint').click();
  await expect(page.getByText(/^Hint \d:/)).toHaveCount(1);
  await button(page, 'API').click();
  await expect(page.getByRole('region', { name: 'API reference' })).toContainText('node.persist');
  await expectAccessible(page, 'the API reference');
  await button(page, 'Solution').click();
  await button(page, 'Show the solution').click();
  await expect(page.getByRole('region', { name: 'Reference solution' }).locator('span', { hasText: /^export$/ })).toBeVisible();

  const source = echo("console.log('heard', msg.type)");
  await write(page, source);
  await button(page, 'Reset').click();
  await expect(editor(page)).not.toContainText('heard');
  await button(page, 'Undo').click();
  await page.reload();
  await expect(editor(page)).toContainText('heard');

  await button(page, 'Stage').click();
  await button(page, 'Send').click();
  await expect(page.getByRole('region', { name: 'Try it by hand' })).toContainText('n0: heard echo');
  await button(page, 'Details').click();
  await player.inspect('Events');
  await expect(player.inspector).toContainText('heard echo');
  expect(await player.call('search', { faults: { requests: 1 }, maxStates: 100 })).toMatchObject({ exhausted: true });
  await button(page, 'Details').click();

  await editor(page).press('ControlOrMeta+Enter');
  await expect(page.getByRole('link', { name: 'Next: Unique IDs' })).toBeVisible({ timeout: 60_000 });
  await expect(player.outcome).toContainText('no violation');
  await expect(page.getByRole('region', { name: 'Your code survived' }).getByRole('listitem').first()).toContainText('A client asks');
  await page.getByRole('link', { name: 'All exercises' }).click();
  await expect(page.getByRole('link', { name: /^1 Echo/ })).toContainText('Solved');
});

test('a run by hand has the sandbox’s tools @desktop', async ({ page, player }) => {
  await page.goto('lab/broadcast/');
  await write(page, FORGETFUL_BROADCAST);
  await page.locator('.lab-run').click();
  await player.tool('Crash server').click();
  await player.handle('Crash n1').click();
  await player.handle('Restart n1').click();
  await player.tool('Partition').click();
  await player.node('n1').press('Enter');
  await player.handle('Heal').click();
  await player.node('n1').click({ button: 'right' });
  await expect(player.menuItem('Pause')).toBeVisible();
});

test('bad code gets a message at its line, and harms neither the page nor the draft @desktop', async ({ page }) => {
  await page.goto('lab/echo/');
  const cases: [string, RegExp][] = [
    ['const = 1', /syntax/i],
    ['msg.missing.field', /TypeError/],
    ['while (true) {}', /loop/i],
    ['(function down() { down() })()', /recurs/i],
    ['for (const all = []; ; ) all.push(new Array(100000).fill(0))', /memory/i],
    ["for (;;) node.send(node.id, { type: 'echo' })", /messages/i],
    ['node.state = { callback() {} }', /plain data/i],
    ["document.title = 'escaped'", /document/],
    ["fetch('https://example.com/')", /fetch/],
    ['localStorage.clear()', /localStorage/],
  ];
  for (const [statement, message] of cases) {
    await judge(page, echo(statement));
    await expect(page.getByRole('main'), statement).toContainText(message);
    await expect(page.locator('.cm-offending, .cm-line:has(.cm-lintRange)'), statement).toHaveCount(1);
    expect(await savedDraft(page, 'echo')).toBe(echo(statement));
  }
  // No step budget applies inside a built-in function, so only the watchdog can stop this.
  await judge(page, echo("'a'.repeat(1e6).indexOf('a'.repeat(5e5) + 'b')"));
  await expect(page.getByRole('alert').first()).toContainText(/Line 1: This call didn’t finish in time, so there is no verdict/);
  await judge(page, echo(''));
  await expect(page.getByRole('heading', { name: 'Your code survived' })).toBeVisible();
});

test('code from a link, an embed, the API or a file runs only after a click @desktop', { tag: '@core' }, async ({ page, player }) => {
  const [shared, mine] = [echo("console.log('from a stranger')"), echo('// my own draft')];
  await page.goto('lab/echo/');
  await write(page, shared);
  await button(page, 'Stage').click();
  await button(page, 'Send').click();
  await expect(page.getByText('n0: from a stranger')).toBeVisible();
  await button(page, 'Share').click();
  await expect(page.getByText('The link contains your code')).toBeVisible();
  const fragment = new URL(await page.getByLabel('Link to this run').inputValue()).hash;
  const digest = await player.call('digest');
  await write(page, mine);

  // A page that has nothing to do with the lab passes the run on.
  await page.goto(`sandbox/raft/${fragment}`);
  const question = page.getByRole('region', { name: 'Run this code?' });
  await expect(question).toContainText('from a stranger');
  await expect(page).toHaveURL(/lab\/echo\//);
  await button(page, 'Keep my draft').click();
  await player.ready();
  await expect(player.call('load', { run: fragment })).rejects.toThrow(/contains code/);
  await expect(question).toBeVisible();
  expect(await player.call('history')).toEqual([]);
  expect(await savedDraft(page, 'echo')).toBe(mine);
  await button(page, 'Run this code').click();
  await expect(page.getByText('n0: from a stranger')).toBeVisible();
  expect(await player.call('digest')).toBe(digest);
  await button(page, 'Undo').click();
  expect(await savedDraft(page, 'echo')).toBe(mine);

  const interpreterRequests: string[] = [];
  page.on('request', (request) => request.url().includes('quickjs') && interpreterRequests.push(request.url()));
  await page.goto('lab/');
  const buffer = Buffer.from(exerciseFile('01-echo/exercise.md').replace('title: Echo', 'title: Homework 1'));
  await page.locator('input[type=file]').setInputFiles({ name: 'homework.md', mimeType: 'text/markdown', buffer });
  await expect(page.getByRole('heading', { name: 'Homework 1' })).toBeVisible();
  await expect(editor(page)).toBeVisible();
  await page.goto(`embed/free/lab/${fragment}`);
  await expect(button(page, 'Run this code')).toBeVisible();
  expect(interpreterRequests).toEqual([]);
  await button(page, 'Run this code').click();
  await expect(player.stage).toBeVisible();
  expect(await player.call('digest')).toBe(digest);
});

test('the lab works when storage is blocked @desktop', async ({ page }) => {
  await page.addInitScript(() => {
    Object.defineProperty(window, 'localStorage', { get: () => { throw new DOMException('denied', 'SecurityError'); } });
  });
  await page.goto('lab/echo/');
  await judge(page, echo(''));
  await expect(page.getByRole('heading', { name: 'Your code survived' })).toBeVisible();
  await expect(page.getByText('This browser can’t store your draft.')).toBeVisible();
});

test('a lesson links to its exercise and downloads none of the lab @desktop', async ({ page, player }) => {
  const urls: string[] = [];
  page.on('request', (request) => urls.push(request.url()));
  await player.openLesson('idempotency-keys', '?step=end');
  await expect(page.getByRole('link', { name: /^Code lab/ })).toHaveAttribute('href', 'lab/exactly-once/');
  const isLabFile = (url: string) => /(^|\/)(lab-\w+\.wasm|modules\/)/.test(url);
  expect(urls.filter(isLabFile)).toEqual([]);
  // A development build has no manifest, because its service worker caches nothing.
  const manifest = /^const SITE = (.*);$/m.exec(await (await page.request.get('sw.js')).text());
  expect(manifest ? JSON.parse(manifest[1]).files.filter(isLabFile) : []).toEqual([]);
});
