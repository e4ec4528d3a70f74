// Checks the charts against values recomputed from the public history and event APIs.
import type { Locator } from '@playwright/test';
import type { Operation } from '../pages/api';
import { Exchange, parseCsv } from '../pages/exchange';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

/** Sets up a Raft run with client requests, a leader crash and one pending operation. */
async function setUpBusyRun(player: Player) {
  await player.openSandbox('raft', '?seed=7');
  await player.act({ script: 'run until leader' });
  for (let i = 0; i < 8; i++) {
    await player.act({ invoke: 'C1', operation: i % 3 === 2 ? 'read x' : `write x=${i}` });
    await player.act({ script: 'run 40ms' });
    if (i === 4) {
      const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!;
      await player.act({ crash: leader.id });
      await player.act({ script: 'run 600ms' });
    }
  }
  await player.act({ invoke: 'C1', operation: 'write x=99' });
}

const figure = (player: Player, title: string): Locator =>
  player.inspector.getByRole('figure').filter({ has: player.page.locator('figcaption', { hasText: new RegExp(`^${title}$`) }) });

async function table(player: Player, title: string): Promise<string[][]> {
  const chart = figure(player, title);
  const toggle = chart.getByRole('button', { name: `Table: ${title}`, exact: true });
  if ((await toggle.getAttribute('aria-expanded')) !== 'true') await toggle.click();
  return chart.getByRole('row').evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent ?? '')));
}

const formatDuration = (micros: number) => {
  if (micros === 0) return '0 ms';
  if (micros < 1_000) return `${micros} µs`;
  if (micros < 10_000) return `${(Math.floor((micros * 10 + 500) / 1_000) / 10).toFixed(1)} ms`;
  if (micros < 1_000_000) return `${Math.floor((micros + 500) / 1_000)} ms`;
  return `${(Math.floor((micros + 5_000) / 10_000) / 100).toFixed(2)} s`;
};

async function expectLatencies(player: Player) {
  const history = await player.call<(Operation & { failed: boolean })[]>('history');
  expect(history.length).toBeGreaterThanOrEqual(9);

  await expect(figure(player, 'Operation latency')).toBeVisible();
  const [header, ...rows] = await table(player, 'Operation latency');
  expect(header).toEqual(['client', 'request', 'response', 'invoked (us)', 'latency (us)']);
  const expected = history.map((operation) => [
    operation.process.replace('C1', 'Ana'),
    operation.call,
    operation.result ?? 'pending',
    String(operation.invoked),
    operation.returned === null ? '' : String(operation.returned - operation.invoked),
  ]);
  expect(rows).toEqual(expected);

  const latencies = history
    .filter((operation) => operation.returned !== null && !operation.failed)
    .map((operation) => operation.returned! - operation.invoked)
    .sort((a, b) => a - b);
  const percentile = (perMille: number) => formatDuration(latencies[Math.max(Math.ceil((latencies.length * perMille) / 1_000), 1) - 1]);
  const note = `p50 ${percentile(500)} · p90 ${percentile(900)} · p99 ${percentile(990)} · max ${percentile(1_000)}`;
  await expect(figure(player, 'Latency distribution').locator('.chart-note')).toHaveText(note);
  const buckets = (await table(player, 'Latency distribution')).slice(1).map((row) => row.map(Number));
  const width = buckets[1][0];
  for (const [from, count] of buckets) {
    expect(count, `from ${from}`).toBe(latencies.filter((value) => value >= from && value < from + width).length);
  }

  const windows = (await table(player, 'Throughput and errors')).slice(1).map((row) => row.map(Number));
  const windowMicros = windows[1][0];
  for (const [from, throughput] of windows) {
    const count = history.filter((operation) => operation.returned !== null && !operation.failed && operation.returned >= from && operation.returned < from + windowMicros).length;
    expect(throughput, `from ${from}`).toBeCloseTo((count * 1_000_000) / windowMicros, 2);
  }
}

async function expectMessagesAndQueues(player: Player) {
  await expect(figure(player, 'Messages over time')).toBeVisible();
  const [header, ...rows] = await table(player, 'Messages over time');
  const [columns, ...events] = parseCsv(await player.call<string>('export', 'csv'));
  const column = (name: string) => columns.indexOf(name);
  const queued = new Set<string>();
  const counts = new Map<string, number>();
  for (const event of events) {
    const [eventKind, kind, message] = ['what', 'kind', 'message'].map((name) => event[column(name)]);
    if (eventKind === 'queued') queued.add(message);
    if (eventKind === 'delivered' && queued.delete(message)) continue;
    if (eventKind !== 'delivered' && eventKind !== 'queued' && eventKind !== 'lost') continue;
    const name = eventKind === 'lost' ? `${kind} lost ✕` : kind;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  expect(new Set(header.slice(1))).toEqual(new Set(counts.keys()));
  header.slice(1).forEach((name, i) => {
    expect(rows.reduce((sum, row) => sum + Number(row[i + 1]), 0), name).toBe(counts.get(name));
  });

  const queues = await table(player, 'Queue lengths');
  const last = queues.at(-1)!;
  expect(Number(last[queues[0].indexOf('messages in flight')])).toBe((await player.view()).flights.length);
  expect((await table(player, 'Availability')).at(-1)!.at(-1), 'one of five servers is down').toBe('80');
}

test('the charts match the history, the events and the view', { tag: '@core' }, async ({ player }) => {
  await setUpBusyRun(player);
  await player.inspect('Charts');
  await expectLatencies(player);
  await expectMessagesAndQueues(player);
});

test('the keyboard reads chart values and seeks to them', async ({ page, player }) => {
  await setUpBusyRun(player);
  await player.inspect('Charts');
  const slider = page.getByRole('slider', { name: 'Chart: Throughput and errors', exact: true });
  await slider.focus();
  await page.keyboard.press('Home');
  await expect(slider).toHaveAttribute('aria-valuetext', /^at 0\.000 s; successes 0\/s; errors 0\/s$/);
  const windows = (await table(player, 'Throughput and errors')).slice(1);
  const first = windows.findIndex((row) => Number(row[1]) > 0);
  await slider.focus();
  await page.keyboard.press('Home');
  for (let i = 0; i < first; i++) await page.keyboard.press('ArrowRight');
  await expect(slider).toHaveAttribute('aria-valuenow', windows[first][0]);
  await expect(slider).toHaveAttribute('aria-valuetext', new RegExp(`; successes ${windows[first][1].replace('.', '\\.')}/s;`));
  const before = (await player.view()).event;
  await page.keyboard.press('Enter');
  const view = await player.view();
  expect(view.event).toBeLessThan(before);
  expect(view.time).toBeLessThanOrEqual(Number(windows[first][0]));
  const next = await player.call<{ at: number }[]>('events', { from: view.event + 1, to: view.event + 1 });
  expect(next[0].at).toBeGreaterThan(Number(windows[first][0]));
});

test('hovering moves the cursor of every chart, and clicking seeks', async ({ page, player }) => {
  await setUpBusyRun(player);
  await player.inspect('Charts');
  const plot = (title: string) => page.getByRole('slider', { name: `Chart: ${title}`, exact: true });
  const throughput = plot('Throughput and errors');
  await throughput.scrollIntoViewIfNeeded();
  const box = (await throughput.boundingBox())!;
  await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
  const half = Number(await throughput.getAttribute('aria-valuemax')) / 2;
  expect(Math.abs(Number(await throughput.getAttribute('aria-valuenow')) - half)).toBeLessThan(half / 10);
  expect(await plot('Queue lengths').getAttribute('aria-valuenow')).toBe(await throughput.getAttribute('aria-valuenow'));
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  expect(Math.abs((await player.view()).time - half)).toBeLessThan(half / 4);
  await page.mouse.move(0, 0);
  await expect(throughput).toHaveAttribute('aria-valuenow', String((await player.view()).time));
});

test('a chart exports as SVG and CSV, and follows the current branch', async ({ page, player }) => {
  await setUpBusyRun(player);
  await player.inspect('Charts');
  const exchange = new Exchange(page);
  const rows = await table(player, 'Queue lengths');
  const csvFile = await exchange.download(() => page.getByRole('button', { name: 'CSV: Queue lengths', exact: true }).click());
  expect(csvFile.name).toBe(`faultline-raft-${await player.digest()}-queues.csv`);
  const csvRows = parseCsv(csvFile.content.toString());
  expect(csvRows[0]).toEqual(rows[0]);
  expect(csvRows.slice(-(rows.length - 1))).toEqual(rows.slice(1));
  const svgFile = await exchange.download(() => page.getByRole('button', { name: 'SVG: Queue lengths', exact: true }).click());
  expect(svgFile.name).toMatch(/-queues\.svg$/);
  const svg = svgFile.content.toString();
  expect(svg).toContain('messages in flight');
  expect(svg, 'styles are inlined').not.toContain('class=');
  expect(svg).toMatch(/fill:\s?rgb/);

  const availability = figure(player, 'Availability');
  await expect(availability).toBeVisible();
  expect((await table(player, 'Availability')).at(-1)!.at(-1)).toBe('80');
  await player.call('seek', { event: 20 });
  await page.keyboard.press('Escape');
  expect((await table(player, 'Availability')).at(-1)!.at(-1), 'seeking does not change the chart').toBe('80');
  await player.call('fork');
  await player.call('step', 5);
  await expect.poll(async () => (await table(player, 'Availability')).at(-1)!.at(-1)).toBe('100');
});

/** Expects the first series in `chart` to have an extent and a color. Both depend on stylesheets. */
async function expectPainted(chart: Locator) {
  const series = chart.locator('.chart-svg [data-hue]:not([d=""])').first();
  await expect.poll(async () => (await series.boundingBox())?.width).toBeGreaterThan(0);
  const { stroke, fill } = await series.evaluate((path) => {
    const { stroke, fill } = getComputedStyle(path);
    return { stroke, fill };
  });
  expect([stroke, fill].filter((color) => color !== 'none' && color !== 'rgb(0, 0, 0)')).not.toEqual([]);
}

test('the inspector and the lessons paint their series', async ({ page, player }) => {
  await setUpBusyRun(player);
  await player.inspect('Charts');
  await expectPainted(figure(player, 'Throughput and errors'));

  const lesson = await player.fetchLesson('queueing');
  const { steps } = lesson;
  await player.openLesson('queueing', `?step=${steps.findIndex((step) => step.chart && step.dial) + 1}`);
  await player.lesson.getByRole('slider').fill('1');
  await player.finishRun();
  await expectPainted(page.locator('.live-chart'));

  // A chart with several names has a bar for each run. The course has no such chart, so add one.
  const index = steps.findIndex((step) => step.prediction && step.again);
  steps[index].chart = { title: 'Average latency', of: 'response time', shows: 'mean', names: ['Before', 'After'] };
  await page.route('**/lesson.json', (route) => route.fulfill({ json: lesson }));
  await player.openLesson('queueing', `?step=${index + 1}`);
  await player.answerCorrectly(steps[index]);
  const bar = page.locator('.live-chart.bars i').first();
  await expect(bar).toBeVisible();
  await expect(bar).not.toHaveCSS('background-color', 'rgba(0, 0, 0, 0)');
});

test('a lesson’s chart has a table', async ({ page, player }) => {
  await player.openLesson('queueing', '?step=3');
  await player.button('Watch').click();
  await player.finishRun();
  await expect(page.locator('.live-chart').getByRole('cell')).toContainText([/\d/, /\d/]);
});
