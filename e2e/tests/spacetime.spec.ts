// The space-time diagram by keyboard, mouse and touch: causal cones, paths, lanes, axes and performance.
import type { Page } from '@playwright/test';
import { waitForRender, expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

/** Returns the diagram's marker for an event. */
const marker = (player: Player, event: number) => player.spacetime.locator(`[data-event="${event}"]`);

/** Returns the number of the focused event, or 0 if there is none. */
const focused = (page: Page) =>
  page.evaluate(() => Number(document.activeElement?.getAttribute('data-event') ?? 0));

const tool = (player: Player, name: RegExp) => player.spacetime.getByRole('button', { name });

/** Opens Raft's diagram in real time, where it shows every event, with its tools unfolded. */
async function openDiagram(player: Player, query = '') {
  await player.openSandbox('raft', query);
  await player.inspect('Diagram');
  await tool(player, /^Diagram tools/).click();
  await player.spacetime.getByRole('combobox', { name: 'Axis' }).selectOption('Real time');
}

interface ParsedEvent {
  number: number;
  /** The node at which the event occurred, such as "S2". */
  node: string;
  text: string;
  /** For deliveries, the message kind and its sender. */
  kind?: string;
  from?: string;
}

/** Returns the events up to the cursor, parsed from their descriptions. */
async function parseEvents(player: Player): Promise<ParsedEvent[]> {
  const lines = await player.call<{ event: number; text: string }[]>('events', { from: 1 });
  return lines.map(({ event, text }) => {
    const delivery = /^(\w+) receives (\w+) from (\w+)/.exec(text);
    return { number: event, node: /^\w+/.exec(text)![0], text, kind: delivery?.[2], from: delivery?.[3] };
  });
}

test('a write stays in view, with labels, after seconds of heartbeats', { tag: '@core' }, async ({ player }) => {
  await player.openSandbox('raft');
  await player.perform('run until leader\ninvoke C1 write x=tea\nrun 5s');
  await player.inspect('Diagram');
  const label = (text: string) => player.spacetime.locator('.note.sequence', { hasText: text });
  await expect(label('tea').first()).toBeInViewport();
  await expect(label('heartbeat')).toHaveCount(0);
  await player.spacetime.getByRole('switch', { name: 'Heartbeats' }).check();
  await expect(label('heartbeat').first()).toBeInViewport();
  await expect(label('tea')).toHaveCount(0);
});

test('the labels of messages, roles and faults don’t overlap', async ({ player }) => {
  await player.openSandbox('ben-or');
  await player.perform('run 20 events\ncrash S2\ncut S1->S3\nrun 4 events');
  await player.inspect('Diagram');
  await expect(player.spacetime.locator('.note.loss', { hasText: 'down' })).toBeVisible();
  const boxes = await player.spacetime.locator('.note').evaluateAll((notes) => notes.map((it) => it.getBoundingClientRect().toJSON()));
  expect(boxes.length).toBeGreaterThan(4);
  const overlap = (a: DOMRect, b: DOMRect) => a !== b && a.left < b.right && b.left < a.right && Math.abs(a.bottom - b.bottom) < 14;
  expect(boxes.filter((a) => boxes.some((b) => overlap(a, b)))).toEqual([]);
});

test('arrow keys move along and across lanes, and Enter seeks', { tag: '@core' }, async ({ page, player }) => {
  await openDiagram(player, '?at=60');
  await marker(player, 60).focus();
  await expect(marker(player, 60)).toHaveAccessibleName((await player.view()).because!.text);
  const events = await parseEvents(player);
  const node = (event: number) => events[event - 1].node;
  const startNode = node(60);
  await page.keyboard.press('ArrowLeft');
  await expect.poll(() => focused(page)).toBeLessThan(60);
  const before = await focused(page);
  expect(node(before), 'the same lane').toBe(startNode);
  await page.keyboard.press('ArrowRight');
  await expect.poll(() => focused(page)).toBe(60);
  await page.keyboard.press(startNode === 'S1' ? 'ArrowDown' : 'ArrowUp');
  await expect.poll(() => focused(page)).not.toBe(60);
  expect(node(await focused(page))).not.toBe(startNode);
  await page.keyboard.press('PageUp');
  const chosen = await focused(page);
  await page.keyboard.press('Enter');
  expect((await player.view()).event).toBe(chosen);
  expect((await player.call<unknown[]>('branches')).length, 'navigating does not fork').toBe(1);
});

test('P and F highlight the causal past and future, and Escape clears them', async ({ page, player }) => {
  await openDiagram(player, '?at=60');
  await marker(player, 40).focus();
  await page.keyboard.press('p');
  await expect(player.liveRegion).toContainText(/Event 40: \d+ events? happened before it, \d+ after it; \d+ concurrent with it\.$/);
  await expect(player.spacetime.locator('.cone.past')).toHaveCount(1);
  await expect(tool(player, /^Causal past/)).toHaveAttribute('aria-pressed', 'true');
  await page.keyboard.press('f');
  await expect(player.spacetime.locator('.cone.future')).toHaveCount(1);
  expect((await player.call<unknown[]>('branches')).length, 'F does not fork inside the diagram').toBe(1);
  await page.keyboard.press('Escape');
  await expect(player.spacetime.locator('.cone')).toHaveCount(0);
  await page.evaluate(() => (document.activeElement as HTMLElement).blur());
  await page.keyboard.press('f');
  await expect.poll(async () => (await player.call<unknown[]>('branches')).length, 'F forks outside the diagram').toBe(2);
});

test('finds and announces the causal path between two events', async ({ page, player }) => {
  await openDiagram(player, '?at=60');
  // An election timer fires, and the resulting requests reach several nodes.
  const events = await parseEvents(player);
  const timer = events.find((event) => /election timer fires/.test(event.text))!;
  const requests = events.filter((event) => event.kind === 'RequestVote' && event.from === timer.node && event.number > timer.number);
  expect(requests.length).toBeGreaterThan(1);
  const [a, b] = [requests[0], requests.find((event) => event.node !== requests[0].node)!];
  await tool(player, /^Zoom to fit/).click();
  await marker(player, timer.number).focus();
  await page.keyboard.press('Enter');
  await marker(player, a.number).focus();
  await page.keyboard.press('t');
  await expect(player.liveRegion).toContainText(
    `Event ${timer.number} happened before event ${a.number} via 1 message: RequestVote ${timer.node}→${a.node} (event ${a.number}).`,
  );
  await expect(player.spacetime.locator('.causal-path')).toHaveCount(1);
  // Two deliveries of the same broadcast are concurrent. This time, use the Path button and the mouse.
  await marker(player, a.number).focus();
  await page.keyboard.press('Enter');
  await tool(player, /^Path/).click();
  await marker(player, b.number).click();
  await expect(player.liveRegion).toContainText(
    `Events ${a.number} and ${b.number} are concurrent: neither happened before the other.`,
  );
  await expect(player.spacetime.locator('.causal-path')).toHaveCount(0);
});

test('lanes can be reordered and collapsed by keyboard', async ({ page, player }) => {
  await openDiagram(player, '?at=60');
  const lane = (name: string) => player.spacetime.getByRole('button', { name: `Lane ${name}`, exact: true });
  const laneY = async (name: string) => (await lane(name).boundingBox())!.y;
  expect(await laneY('S1')).toBeLessThan(await laneY('S2'));
  await lane('S1').focus();
  await page.keyboard.press('Shift+ArrowDown');
  await expect.poll(async () => (await laneY('S1')) > (await laneY('S2'))).toBe(true);
  await expect(lane('S1')).toBeFocused();
  await expect(player.liveRegion).toContainText(/Lane S1: 2 of \d\.$/);
  await page.keyboard.press('ArrowUp');
  await expect(lane('S2')).toBeFocused();
  await expect(lane('S2')).toHaveAttribute('aria-expanded', 'true');
  await page.keyboard.press('Enter');
  await expect(lane('S2')).toHaveAttribute('aria-expanded', 'false');
  const hidden = (await parseEvents(player)).filter((event) => event.node === 'S2').at(-1)!;
  await expect(marker(player, hidden.number)).toHaveCount(0);
  await page.keyboard.press('Enter');
  await expect(lane('S2')).toHaveAttribute('aria-expanded', 'true');
  await expect(marker(player, hidden.number)).toHaveCount(1);
});

test('the event number and logical time axes space events evenly', async ({ page, player }) => {
  await openDiagram(player, '?at=30');
  await player.spacetime.getByRole('combobox', { name: 'Axis' }).selectOption('Event number');
  const x = async (event: number) => (await marker(player, event).boundingBox())!.x;
  await expect.poll(async () => Math.round((await x(25)) - (await x(24)))).toBeGreaterThan(5);
  const step = (await x(25)) - (await x(24));
  expect((await x(28)) - (await x(25))).toBeCloseTo(3 * step, 0);
  await player.spacetime.getByRole('combobox', { name: 'Axis' }).selectOption('Logical time');
  await tool(player, /^Zoom to fit/).click();
  const events = await parseEvents(player);
  const timer = events.find((event) => /election timer fires/.test(event.text))!;
  const requests = events.filter((event) => event.kind === 'RequestVote' && event.from === timer.node && event.number > timer.number);
  // In logical time, all deliveries of a broadcast are one step after it, regardless of when they arrived.
  const first = requests.filter((event) => events.every((before) => before.node !== event.node || before.number >= event.number));
  expect(first.length).toBeGreaterThan(1);
  const logicalStep = (await x(first[0].number)) - (await x(timer.number));
  expect(logicalStep).toBeGreaterThan(5);
  for (const delivery of first) expect((await x(delivery.number)) - (await x(timer.number))).toBeCloseTo(logicalStep, 0);
  await expect(page.locator('.now-text')).toHaveText(/^now \d+$/);
});

test('vector timestamps are shown and announced', async ({ page, player }) => {
  await openDiagram(player, '?at=12');
  await marker(player, 12).focus();
  await page.keyboard.press('v');
  await expect(player.liveRegion).toContainText(/Vector timestamp: S1 \d+, S2 \d+, /);
  await expect(player.spacetime.locator('.note.vector').first()).toHaveText(/^\[\d+( \d+)+\]$/);
});

test('lanes show why a message was lost, and local time for skewed clocks', async ({ page, player }) => {
  await openDiagram(player);
  await player.act({ script: 'run until leader' });
  await player.stepUntil((view) => view.flights.length > 0);
  await player.act({ drop: (await player.view()).flights[0].id });
  await expect(player.spacetime.locator('.note.loss')).toHaveText(['dropped']);
  await player.act({ script: 'skew S2 +3s' });
  await expect(player.spacetime.locator('.note.local').first()).toHaveText(/^3\.\d+ s$/);
  await expect(page.locator('.local-tick')).toHaveAttribute('d', /^M/);
});

test('the causal past can be shown and cleared by touch', { tag: '@phone' }, async ({ page, player }) => {
  await openDiagram(player, '?at=60');
  for (const name of [/^Causal past/, /^Causal future/, /^Path/, /^Vector/, /^Zoom in/, /^Zoom to fit/]) {
    const box = (await tool(player, name).boundingBox())!;
    expect(Math.min(box.width, box.height), String(name)).toBeGreaterThanOrEqual(44);
  }
  await tool(player, /^Causal past/).tap();
  await expect(player.spacetime.locator('.cone.past')).toHaveCount(1);
  await player.spacetime.getByRole('button', { name: 'Clear', exact: true }).tap();
  await expect(player.spacetime.locator('.cone')).toHaveCount(0);
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  expect(overflow).toBeLessThanOrEqual(0);
});

test('the wheel zooms and pans a large run, which is drawn on a canvas', async ({ page, player }) => {
  await openDiagram(player);
  await player.call('step', 5_000);
  await tool(player, /^Zoom to fit/).click();
  await expect(player.spacetime.locator('canvas')).toBeVisible();
  const plot = page.locator('.spacetime-plot');
  const { x, y } = (await plot.boundingBox())!;
  const ticks = () => page.locator('.tick-text').evaluateAll((ticks) => ticks.map((tick) => tick.getBoundingClientRect().x));
  for (const gesture of [{ deltaY: -100, ctrlKey: true }, { deltaX: -24, shiftKey: true }]) {
    const before = await ticks();
    await plot.dispatchEvent('wheel', { clientX: x + 200, clientY: y + 80, ...gesture });
    await expect.poll(ticks).not.toEqual(before);
  }
});

test('dense events are clustered, and clicking a cluster zooms in', async ({ page, player }) => {
  await openDiagram(player);
  await player.call('step', 20_000);
  await tool(player, /^Zoom to fit/).click();
  const plot = (await page.locator('.spacetime-plot').boundingBox())!;
  const lane = (await player.spacetime.getByRole('button', { name: 'Lane S3', exact: true }).boundingBox())!;
  const readout = player.spacetime.locator('.readout');
  // Clusters are 38 pixels apart, so this sweep must hit one.
  for (let x = 200; x < 260; x += 6) {
    await page.mouse.move(plot.x + x, lane.y + lane.height / 2);
    await waitForRender(page);
    if ((await readout.count()) > 0 && /events from/.test((await readout.textContent()) ?? '')) break;
  }
  await expect(readout).toHaveText(/^S3: \d+ events from \d+.* s to \d+.* s\. Click to zoom in\.$/);
  await page.mouse.down();
  await page.mouse.up();
  await expect(readout.filter({ hasText: 'Click to zoom in' })).toHaveCount(0);
  const labels = await page.locator('.tick-text').allTextContents();
  expect(new Set(labels).size, 'tick labels are distinct').toBe(labels.length);
});

test('pinching zooms the diagram and dragging pans it', { tag: '@phone' }, async ({ page, player }) => {
  await openDiagram(player, '?at=60');
  const plot = (await page.locator('.spacetime-plot').boundingBox())!;
  const distance = async () => {
    const [a, b] = [await marker(player, 54).boundingBox(), await marker(player, 60).boundingBox()];
    return { gap: Math.abs(a!.x - b!.x), at: b!.x };
  };
  const before = await distance();
  const touch = await page.context().newCDPSession(page);
  const send = (type: 'touchStart' | 'touchMove' | 'touchEnd', points: { x: number; y: number; id: number }[]) =>
    touch.send('Input.dispatchTouchEvent', { type, touchPoints: points });
  const [x, y] = [plot.x + plot.width * 0.7, plot.y + 80];
  const pair = (radius: number) => [{ x: x - radius, y, id: 0 }, { x: x + radius, y, id: 1 }];
  await send('touchStart', pair(30).slice(0, 1));
  await send('touchStart', pair(30));
  for (let radius = 33; radius <= 60; radius += 3) await send('touchMove', pair(radius));
  await expect.poll(async () => (await distance()).gap).toBeGreaterThan(before.gap * 1.6);
  const zoomed = await distance();
  await send('touchEnd', []);
  const finger = (offset: number) => [{ x: x - offset, y, id: 0 }];
  await send('touchStart', finger(0));
  for (let offset = 5; offset <= 40; offset += 5) await send('touchMove', finger(offset));
  await send('touchEnd', []);
  await expect.poll(async () => (await distance()).at).toBeLessThan(zoomed.at - 25);
  expect((await player.view()).event, 'no gesture was treated as a click').toBe(60);
});

test('loading a small run hides the canvas of a large one', async ({ page, player }) => {
  await openDiagram(player);
  const shortTimeouts = { 'election-min': '12ms', 'election-max': '24ms', latency: 'constant 20ms' };
  await player.call('load', { protocol: 'raft', nodes: 5, params: shortTimeouts, seed: 1 });
  await player.act({ script: 'run 2s' });
  await tool(player, /^Zoom to fit/).click();
  const canvas = player.spacetime.locator('canvas');
  await expect(canvas).toBeVisible();
  await player.call('load', { protocol: 'raft', nodes: 3, params: {}, seed: 1 });
  await expect(canvas).toBeHidden();
});

test('the names of lanes and events follow the cast', async ({ player }) => {
  const expectLanes = async (client = 'Ana') => {
    const names = (await player.view()).nodes.map(({ id }) => `Lane ${id.replace('C1', client)}`);
    const lanes = player.spacetime.getByRole('group', { name: 'Lanes' }).getByRole('button');
    await expect.poll(() => lanes.evaluateAll((lanes) => lanes.map((lane) => lane.ariaLabel))).toEqual(names);
    await expect(player.spacetime.locator('.lane-name')).toHaveText(names.map((name) => name.slice(5)));
  };
  await openDiagram(player);
  await expectLanes();
  // The clients move up into lanes that were servers'.
  await player.call('load', { protocol: 'raft', nodes: 3 });
  await expectLanes();
  await player.call('load', { protocol: 'raft', nodes: 3, params: { 'name-S1': 'Ada' } });
  await expectLanes();

  // A node joins after the cursor of a run that is opened at its start.
  await player.call('load', { protocol: 'last-writer-wins' });
  await player.perform('add node\ncrash C');
  await player.call('seek', { event: 0 });
  const run = await player.call('run');
  await player.call('load', { protocol: 'raft', nodes: 2 });
  await player.call('load', { run });
  await player.call('seek', { end: true });
  await expectLanes('C1');
  await expect(marker(player, 2)).toHaveAccessibleName(/^C /);
});
