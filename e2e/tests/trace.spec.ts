// The /trace/ page: opening logs, traces and histories, including malformed ones.
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';

const upload = async (page: Page, name: string, text: string | Buffer) => {
  await page.goto('trace/');
  await page.locator('input[type=file]').setInputFiles({ name, mimeType: '', buffer: Buffer.from(text) });
};
const uploadFixture = async (page: Page, crate: string, name: string) => {
  await page.goto('trace/');
  const path = join(test.info().project.testDir, '../../crates', crate, 'tests/fixtures', name);
  await page.locator('input[type=file]').setInputFiles(path);
};
/** Builds a Jepsen history from `[process, type, f, value]` entries. */
const history = (...entries: [number, string, string, string][]) =>
  entries.map(([process, type, f, value]) => `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`).join('');
const lines = (page: Page) => page.getByRole('list', { name: 'Log lines' }).getByRole('button');

/** Generates a GoVector log of hosts that gossip at random. */
function gossip(hosts: number, events: number) {
  const clocks = Array.from({ length: hosts }, () => new Map<number, number>());
  const text: string[] = [];
  for (let event = 0, seed = 1; event < events; event++) {
    seed = (seed * 48_271) % 2_147_483_647;
    const host = seed % hosts;
    const from = Math.floor(seed / hosts) % hosts;
    const clock = clocks[host] ?? new Map();
    if (event % 2) clocks[from]?.forEach((count, other) => clock.set(other, Math.max(count, clock.get(other) ?? 0)));
    clock.set(host, (clock.get(host) ?? 0) + 1);
    const entries = [...clock].map(([other, count]) => `"n${other}":${count}`);
    text.push(`n${host} {${entries.join(', ')}}\nEvent ${event} of this run\n`);
  }
  return text.join('');
}

test('a log can be searched and an event traced to its causes @desktop @phone', { tag: '@core' }, async ({ page, player }) => {
  await player.openHome();
  await page.getByRole('link', { name: 'Open your own traces' }).click();
  await page.getByRole('button', { name: 'Try an example' }).click();
  await expect(page.getByText('8 events on 3 hosts.').first()).toBeVisible();
  await expect(lines(page)).toHaveCount(8);
  await page.getByRole('searchbox', { name: 'Search the log' }).fill('cake');
  await expect(lines(page)).toHaveCount(4);
  await lines(page).last().click();
  await page.getByRole('button', { name: 'Causal past (P)' }).click();
  await expect(page.getByText(/7 events happened before it/).first()).toBeVisible();
  await page.getByRole('button', { name: 'Lane bank' }).click();
  await expect(page.getByRole('button', { name: 'Lane bank' })).toHaveAttribute('aria-expanded', 'false');
});

test('the side panel lists the lines that caused a line', async ({ page, player }) => {
  await page.goto('trace/');
  await page.getByRole('button', { name: 'Try an example' }).click();
  const cause = await lines(page).nth(3).locator('.log-text').innerText();
  await lines(page).nth(6).click();
  await player.inspector.getByRole('tab', { name: 'Causes' }).click();
  await expect(player.inspector.getByRole('list', { name: 'Causes' }).getByRole('button').first()).toContainText(cause);
});

test('opens a log with 100,000 events on 40 hosts', async ({ page }) => {
  await upload(page, 'large.log', gossip(40, 100_000));
  await expect(page.getByText('100000 events on 40 hosts.').first()).toBeVisible();
  await page.getByRole('searchbox', { name: 'Search the log' }).fill('event 99998 ');
  await expect(lines(page)).toHaveCount(1);
  await lines(page).click();
  await expect(page.locator('.spacetime [aria-current="true"]')).toBeAttached();
});

test('reports the two events whose clocks contradict each other', async ({ page }) => {
  await upload(page, 'odd.log', 'a {"a":1, "b":1}\nsends\nb {"a":1, "b":1}\nsends, too\n');
  const alert = page.getByRole('alert');
  await expect(alert).toContainText('These two events contradict each other');
  await expect(alert).toContainText('Line 1, a');
  await expect(alert).toContainText('Line 3, b');
  await page.getByRole('button', { name: 'Open another' }).click();
  await expect(page.getByRole('button', { name: 'Try an example' })).toBeVisible();
});

test('a small history can be ordered manually @desktop @phone', async ({ page }) => {
  const overlapping = history(
    [1, 'invoke', 'read', 'nil'], [0, 'invoke', 'write', '1'], [0, 'ok', 'write', '1'],
    [2, 'invoke', 'read', 'nil'], [2, 'ok', 'read', '1'], [1, 'ok', 'read', 'nil'],
  );
  await upload(page, 'history.edn', overlapping);
  await expect(page.getByRole('heading', { name: 'Linearizable', exact: true })).toBeVisible();
  const board = page.getByRole('region', { name: 'Operation timeline' });
  await expect(board).toContainText('Process 1 read nothing, but Process 0 wrote 1 before that.');
  const point = board.getByRole('slider', { name: 'Process 1 read nothing' });
  await point.scrollIntoViewIfNeeded();
  const { x, y, width, height } = (await point.boundingBox())!;
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x - 400, y + height / 2, { steps: 4 });
  await page.mouse.up();
  await expect(board).toContainText('This order explains every response.');
  await point.press('ArrowRight');
  await expect(board).toContainText('but Process 0 wrote 1 before that.');
});

test('infers the initial value of a register', async ({ page }) => {
  await upload(page, 'history.edn', history([0, 'invoke', 'read', 'nil'], [0, 'ok', 'read', '0'], [0, 'invoke', 'write', '1'], [0, 'ok', 'write', '1']));
  await expect(page.getByRole('heading', { name: 'Linearizable if the initial value was 0' })).toBeVisible();
});

test('reduces a long history to a minimal violation', async ({ page }) => {
  const rounds: [number, string, string, string][] = [0, 1, 2, 3].flatMap((value) => [
    [0, 'invoke', 'write', `${value}`], [0, 'ok', 'write', `${value}`],
    [1, 'invoke', 'read', 'nil'], [1, 'ok', 'read', `${value}`],
  ]);
  const stale: [number, string, string, string][] = [[2, 'invoke', 'read', 'nil'], [2, 'ok', 'read', '1']];
  await upload(page, 'history.edn', history(...Array(40).fill(rounds).flat(), ...stale));
  await expect(page.getByRole('heading', { name: 'Not linearizable' })).toBeVisible();
  const board = page.getByRole('region', { name: 'Operation timeline' });
  await expect(board.getByRole('slider')).toHaveCount(2);
  await expect(page.getByRole('heading', { name: 'Timeline: 151 of 321 operations' })).toBeVisible();
  await expect(page.locator('.intervals .blamed')).toHaveText('read 1');
  await expect(page.locator('.intervals .blamed')).toBeInViewport();
  await board.getByRole('button', { name: 'No order explains it' }).click();
  await expect(board).toContainText('Process 0 wrote 3. Process 2 started only after that, yet Process 2 read 1.');
});

test('detects the workload and checks the matching guarantee', async ({ page }) => {
  const cases: [string, string, RegExp][] = [
    ['counter-valid.edn', 'Valid', /Workload: eventually consistent counter/],
    ['counter-lost-add.edn', 'Invalid', /Line 8: process 1's final read is 3, not 5/],
    ['text-for-number.edn', 'Not linearizable', /the number 7 was written, but the string "7" was read/],
    ['nothing-succeeded.edn', 'Linearizable', /Warning: No operation succeeded/],
  ];
  for (const [name, verdict, text] of cases) {
    await uploadFixture(page, 'check', name);
    await expect(page.getByRole('heading', { name: verdict, exact: true })).toBeVisible();
    await expect(page.getByRole('main')).toContainText(text);
  }
});

test('the workload and the isolation level can be overridden', async ({ page }) => {
  await upload(page, 'history.edn', history([0, 'invoke', 'add', '1'], [0, 'ok', 'add', '1']));
  await expect(page.getByRole('alert')).toContainText('Unknown workload');
  await page.getByRole('combobox', { name: 'Workload' }).selectOption('counter');
  await expect(page.getByRole('main')).toContainText('no successful final reads');

  const [append, read] = ['[[:append 1 1]]', '[[:r 1 nil]]'];
  await upload(page, 'history.edn', history([0, 'invoke', 'txn', append], [0, 'ok', 'txn', append], [1, 'invoke', 'txn', read], [1, 'ok', 'txn', read]));
  await expect(page.getByRole('heading', { name: 'Not strictly serializable' })).toBeVisible();
  await page.getByRole('combobox', { name: 'Isolation level' }).selectOption('serializable');
  await expect(page.getByRole('heading', { name: 'Serializable', exact: true })).toBeVisible();
  await expectAccessible(page, 'a transaction history');
});

test('switches between the executions of a log', async ({ page }) => {
  await uploadFixture(page, 'trace', 'two-executions.log');
  await expect(lines(page)).toHaveText([/2.*web.*send ping/, /4.*db.*receive ping/]);
  const picker = page.getByRole('combobox', { name: 'Execution' });
  await picker.focus();
  await picker.selectOption({ label: 'second run' });
  await expect(lines(page)).toHaveText([/7.*db.*send ping/, /9.*web.*receive ping/]);
  await expect(picker).toBeFocused();
});

test('the waterfall has a time axis and shows span details @desktop @phone', async ({ page }) => {
  await uploadFixture(page, 'trace', 'zipkin-shared-id.json');
  const spans = page.getByRole('treeitem');
  await expect(spans).toHaveCount(3);
  await expect(spans.last()).toHaveAttribute('aria-level', '3');
  const tick = page.getByRole('img', { name: 'Time axis from 0 to 90 ms' }).getByText('20 ms');
  expect((await tick.boundingBox())!.x).toBeCloseTo((await spans.nth(1).locator('.span-bar').boundingBox())!.x, 0);

  const details = page.getByRole('region', { name: 'Span details' });
  await spans.nth(1).click();
  await expect(details).toContainText('client');
  await page.keyboard.press('ArrowDown');
  await expect(spans.last()).toBeFocused();
  await expect(details).toContainText('starts 15 ms before its parent');
  await expectAccessible(page, 'a waterfall');
  await page.keyboard.press('Escape');
  await expect(details).toBeHidden();
  await page.keyboard.press('Enter');
  await expect(details).toBeVisible();

  await page.getByRole('button', { name: 'Open another' }).click();
  await page.getByRole('button', { name: 'Example trace' }).click();
  await spans.filter({ hasText: 'Wait for a connection' }).click();
  await expect(details).toContainText(/db\.system\s*postgresql/);
});

test('the error for an unreadable file identifies its type', async ({ page }) => {
  const cases: [string, string | Buffer, RegExp][] = [
    ['picture.png', Buffer.from([137, 80, 78, 71, 0, 0]), /This is an image/],
    ['half.log', 'a {"a":1}\nx\na {"a":}\ny\n', /Line 3: Expected a vector clock/],
    ['half.json', '{"resourceSpans": [', /JSON is truncated/],
    ['half.edn', '{:process 0, :type :invoke, :f :write', /Line 1: .* never closed/],
  ];
  for (const [name, text, message] of cases) {
    await upload(page, name, text);
    await expect(page.getByRole('alert')).toContainText(message);
  }
});

test('the page passes the accessibility and layout checks @everywhere', async ({ page }) => {
  await page.goto('trace/');
  await page.getByRole('button', { name: 'Try an example' }).click();
  await expect(lines(page)).toHaveCount(8);
  await expectAccessible(page, 'a log');
  await page.getByRole('button', { name: 'Open another' }).click();
  await expectAccessible(page, 'trace');
});
