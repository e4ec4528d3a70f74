// The architecture editor. Its edits, layout and verdicts are tested natively in crates/design.
import type { Locator, Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import { savedDraft } from '../pages/storage';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const draft = (page: Page) => savedDraft(page, 'design/');
const seconds = async (page: Page) => parseInt(await page.locator('.design-clock').innerText());

async function enter(page: Page, label: string, value: string) {
  await page.getByLabel(label, { exact: true }).fill(value);
  await page.keyboard.press('Enter');
}

async function drag(page: Page, from: Locator, to: Locator) {
  await from.hover();
  await page.mouse.down();
  await to.hover();
  await page.mouse.up();
}

/** Drags with a finger. It rests near the edge of the view until that has scrolled to the target. */
async function touchDrag(page: Page, from: Locator, to: Locator) {
  const touch = await page.context().newCDPSession(page);
  const send = (type: 'touchStart' | 'touchMove', point: { x: number; y: number }) => touch.send('Input.dispatchTouchEvent', { type, touchPoints: [point] });
  const center = async (target: Locator) => {
    const { x, y, width, height } = (await target.boundingBox())!;
    return { x: x + width / 2, y: y + height / 2 };
  };
  await expect(from).toBeInViewport({ ratio: 1 });
  const start = await center(from);
  await send('touchStart', start);
  await send('touchMove', { ...start, y: start.y - 30 });
  await expect(async () => {
    const [target, view] = [await center(to), (await page.locator('.design-view').boundingBox())!];
    const y = Math.min(Math.max(target.y, view.y + 10), view.y + view.height - 10);
    await send('touchMove', { x: target.x, y });
    expect(await center(to)).toEqual({ x: target.x, y });
  }).toPass();
  await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
}

/** Activates a failed request in the picture, and expects the trace of that request. Returns the trace's title. */
async function openFailure(page: Page, component: string, activate: (mark: Locator) => Promise<void>) {
  const prefix = `Trace the request that failed at ${component}: `;
  const mark = page.getByRole('button', { name: prefix });
  // The focus keeps a later request from taking its place.
  await mark.focus();
  const title = (await mark.getAttribute('aria-label'))!.replace(prefix, '');
  await activate(mark);
  await expect(page.locator('.design-trace[open] summary')).toContainText(title);
  await expect(page.locator('.design-trace[open] summary')).toBeInViewport({ ratio: 1 });
  return title;
}

test('a system is built, melted with retries, traced, fixed while it runs, and kept', { tag: '@core' }, async ({ page }) => {
  const verdict = page.locator('.design-verdict');
  await page.goto('design/');
  await expect(verdict).toContainText('succeed in time');

  await button(page, 'Start from scratch').click();
  await enter(page, 'Requests per second', '60');
  await drag(page, button(page, 'Add: Database'), button(page, 'web, service'));
  const [notice, slider] = [await page.locator('.design-notice').boundingBox(), await page.getByRole('slider', { name: 'Rewind' }).boundingBox()];
  expect(notice!.y + notice!.height).toBeLessThan(slider!.y);
  await enter(page, 'Cores', '1');
  await enter(page, 'Service time', 'fast');
  await expect(page.getByRole('alert')).toContainText('expected');
  await enter(page, 'Service time', '8ms');
  await page.getByLabel('Service time: distribution').selectOption('exactly');
  await enter(page, 'Name', 'orders');
  await button(page, 'Call from web to orders').click();
  await enter(page, 'Timeout', '100ms');
  await enter(page, 'Retries', '3');
  expect(await draft(page)).toContain('- { to: orders, timeout: 100ms, retries: 3 }');

  await page.getByLabel('Speed').selectOption('10');
  await button(page, 'orders, database').click();
  await button(page, 'Slow 10× orders').first().click();
  await expect(verdict).toContainText(/orders is slow.*Bottleneck: orders.*so web retries them/);
  await button(page, 'Restore orders').first().click();
  await expect(verdict).toContainText('retries are keeping the outage alive');
  await page.getByLabel('Speed').selectOption('1');
  const request = await openFailure(page, 'orders', (mark) => mark.getByText('failed').click());
  // Once the pointer leaves, the picture moves on to a later request, but the trace stays.
  await button(page, 'Pause').hover();
  await expect(page.getByRole('button', { name: request })).toHaveCount(0);
  await expect(page.locator('.design-trace[open]')).toContainText(request);
  await button(page, 'Pause').click();
  await expectAccessible(page, 'an outage');
  await button(page, 'Trace a failed request').click();
  await expect(page.locator('.design-trace[open]')).toContainText("calls orders, retry 3: orders didn't reply in time");
  await expectAccessible(page, 'a trace', '.design-side');

  const melted = await seconds(page);
  await page.getByRole('slider', { name: 'Rewind' }).fill(`${melted - 2}`);
  await expect.poll(() => seconds(page)).toBeLessThan(melted);
  await openFailure(page, 'orders', (mark) => mark.press('Enter'));
  await button(page, 'Call from web to orders').click();
  await enter(page, 'Retry budget', '10%');
  await page.getByLabel('Speed').selectOption('10');
  await button(page, 'Play').click();
  await expect(verdict).toContainText('succeed in time');
  await button(page, 'Pause').click();
  const fixed = await seconds(page);
  expect(fixed).toBeGreaterThan(melted);
  await page.getByRole('slider', { name: 'Rewind' }).press('Home');
  await expect.poll(() => seconds(page)).toBeLessThan(fixed);

  await drag(page, button(page, 'users, clients'), button(page, 'orders, database'));
  await expect(button(page, 'Call from users to orders')).toHaveAttribute('aria-pressed', 'true');
  await expect.poll(() => seconds(page)).toBe(0);
  await page.keyboard.press('ControlOrMeta+z');
  await expect(button(page, 'Call from users to orders')).toHaveCount(0);

  // Even a draft with an error survives a reload.
  await page.getByRole('tab', { name: 'YAML' }).click();
  await page.getByRole('textbox', { name: 'System file' }).click();
  await page.keyboard.press('ControlOrMeta+Home');
  await page.keyboard.insertText('# Mine\nzones: 3\n');
  await expect(page.locator('.cm-lintRange-error')).toHaveText('zones: 3');
  const broken = await draft(page);
  await page.reload();
  await expect(page.getByRole('alert')).toContainText('line 2');
  expect(await draft(page)).toBe(broken);
  await expect(button(page, 'orders, database')).toBeVisible();
  await button(page, 'Undo').click();
  expect(await draft(page)).toBe(broken.replace('# Mine\nzones: 3\n', ''));
});

test('request types, a slow provider and a cache are entered without YAML', async ({ page }) => {
  await page.goto('design/');
  await button(page, 'Start from scratch').click();
  await button(page, 'users, clients').click();
  await enter(page, 'Name of type 1', 'browse');
  await button(page, 'Add a type').click();
  await expect(page.getByLabel('Name of type 2')).toBeFocused();
  await enter(page, 'Name of type 2', 'checkout');
  await enter(page, 'Share of checkout', '20');
  await expect(page.getByLabel('Share of browse')).toHaveValue('80%');
  await page.getByLabel('checkout writes').check();
  await button(page, 'Pause').click();
  await expectAccessible(page, 'request types');

  for (const kind of ['Database', 'Cache', 'External']) await drag(page, button(page, `Add: ${kind}`), button(page, 'web, service'));
  await enter(page, 'Latency: time of slow requests', '5 s');
  await button(page, 'Call from web to provider').click();
  await page.getByRole('checkbox', { name: 'checkout' }).check();
  await expect(page.locator('.design-caption')).toHaveText(['on a miss', 'checkout']);
  expect(await draft(page)).toContain('mixture 99% normal 200ms 50ms else 5s');
  await button(page, 'browse').click();
  await expect(page.locator('.design-wires .on-path')).toHaveCount(3);

  await button(page, 'cache, cache').click();
  await button(page, 'Read-through').click();
  await expect(button(page, 'Call from cache to db')).toBeVisible();
});

test('the API template shows what a crash of its cache does', async ({ page }) => {
  await page.goto('design/');
  await button(page, 'API with Redis, PostgreSQL and payments').click();
  await button(page, 'redis, cache').click();
  await button(page, 'Crash redis').first().click();
  await expect(page.locator('.design-events')).toContainText('crash redis');
  await expect(page.locator('.design-verdict')).toContainText(/every read goes to postgres.*Bottleneck: postgres/);
  await expect(page.getByRole('link', { name: 'Lesson: Caching' })).toHaveAttribute('href', 'lesson/caching/');
  await button(page, 'What to change').click();
  await expect(page.getByRole('tabpanel')).toContainText('postgres can’t carry the reads without its cache');
});

/** Expects the whole system, the transport and readable charts to be on a laptop's screen together. */
async function expectToFitLaptops(page: Page) {
  for (const [width, height] of [[1366, 650], [1280, 650], [1280, 720]]) {
    await page.setViewportSize({ width, height });
    const overflow = (it: Element) => [it.scrollWidth - it.clientWidth, it.scrollHeight - it.clientHeight];
    await expect.poll(() => page.locator('.design-picture').evaluate(overflow)).toEqual([0, 0]);
    await expect(page.locator('.design-transport')).toBeInViewport({ ratio: 1 });
    const chart = page.locator('.design-chart').first();
    const tickY = (label: string) => chart.locator('svg').getByText(label, { exact: true }).evaluate((it) => Number(it.getAttribute('y')));
    await expect(chart).toBeInViewport({ ratio: 1 });
    await expect(chart.getByRole('table').first()).toContainText('Elapsed time');
    await expect.poll(async () => (await tickY('0%')) - (await tickY('100%'))).toBeGreaterThanOrEqual(60);
  }
}

test('every template fits a laptop, with charts that can be read', async ({ page }) => {
  await page.goto('design/');
  const templates = { 'API with Redis, PostgreSQL and payments': 7, 'Start from scratch': 2, 'Online store': 7 };
  for (const [name, components] of Object.entries(templates)) {
    await button(page, name).click();
    await expect(page.locator('.design-node')).toHaveCount(components);
    await expectToFitLaptops(page);
  }
});

test('a problem with two rows of components fits a laptop', async ({ page }) => {
  await page.goto('design/launch-day/');
  await expectToFitLaptops(page);
});

test('it can be edited by touch and by keyboard, and runs without workers', { tag: '@phone' }, async ({ page }) => {
  await page.addInitScript(() => Object.assign(window, { Worker: undefined }));
  await page.setViewportSize({ width: 390, height: 750 });
  await page.goto('design/');
  await expect(page.locator('.design-verdict')).toContainText('succeed in time');
  await expect(button(page, 'Pause')).toBeInViewport({ ratio: 1 });
  await button(page, 'Pause').tap();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);

  await button(page, 'Call from mailer to db').tap();
  await button(page, 'Cache').tap();
  await expect(button(page, 'cache2, cache')).toBeInViewport();
  await expectAccessible(page, 'a component’s settings');
  await button(page, 'web, service').press('Enter');
  await page.getByText('Add a call to…').press('Enter');
  await button(page, 'cache2').press('Enter');
  await expect(page.getByRole('heading', { name: 'web → cache2' })).toBeFocused();
  await button(page, 'cache2, cache').press('Enter');
  await page.keyboard.press('Delete');
  await expect(button(page, 'Call from mailer to db')).toBeVisible();
  expect(await draft(page)).toContain('# An online store.');
  await button(page, 'Undo').tap();
  await expect(button(page, 'Call from web to cache2')).toBeVisible();

  await button(page, 'web, service').tap();
  await touchDrag(page, button(page, 'Draw a call from web'), button(page, 'db, database'));
  await expect(page.getByRole('heading', { name: 'web → db' })).toBeInViewport();
  await button(page, 'Close the panel').tap();
  await button(page, 'Add').tap();
  await touchDrag(page, button(page, 'Add: Service'), button(page, 'Call from shoppers to lb'));
  await expect(page.getByRole('button', { name: /^Call from shoppers to service/ })).toBeAttached();
  const [notice, picture] = [await page.locator('.design-notice').boundingBox(), await page.locator('.design-stage').boundingBox()];
  expect(notice!.y).toBeGreaterThanOrEqual(Math.floor(picture!.y + picture!.height));

  await button(page, 'db, database').tap();
  await button(page, 'Return errors db').tap();
  await button(page, 'Close the panel').tap();
  await button(page, 'Play').tap();
  await openFailure(page, 'db', (mark) => mark.tap());
});
