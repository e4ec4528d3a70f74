// Prints performance measurements. They check only that the work was done, never how fast, so they aren't part of
// the test suite. Run them with `npx playwright test --config benchmarks`.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { CDPSession, Locator, Page } from '@playwright/test';
import { expect, test } from '../pages/fixtures';
import { survivor } from '../pages/lesson';
import type { Player } from '../pages/player';

interface Measurement {
  milliseconds: number;
  deliveries: number;
  events: number;
}

const print = (line: string) => console.log(`measured: ${line}`);

for (const history of [false, true]) {
  test(`a million deliveries ${history ? 'with' : 'without'} time travel`, async ({ player }) => {
    await player.openSandbox('raft');
    const measured = await player.call<Measurement>('measure', { protocol: 'raft', deliveries: 1_000_000, history });
    expect(measured.deliveries).toBe(1_000_000);
    const rate = measured.deliveries / measured.milliseconds;
    print(`raft, history ${history}: ${measured.milliseconds.toFixed(0)} ms for ${measured.deliveries} deliveries (${measured.events} events), ${rate.toFixed(0)} thousand per second`);
  });
}

test('download size and load time of a lesson', async ({ page, player }) => {
  const bodies: Promise<[string, number, number]>[] = [];
  page.on('response', (response) => {
    // Prefetches may still be in flight when the page closes.
    const content = response.body().catch(() => Buffer.alloc(0));
    bodies.push(content.then((body) => [new URL(response.url()).pathname.split('/').at(-1) || 'index.html', body.length, gzipSync(body, { level: 9 }).length]));
  });
  await page.addInitScript(() => {
    const subscribe = () => {
      const { faultline } = window as unknown as { faultline?: { on(name: string, f: () => void): void } };
      if (!faultline) return void requestAnimationFrame(subscribe);
      faultline.on('ready', () => (document.documentElement.dataset.ready = String(performance.now())));
    };
    subscribe();
  });
  await player.openLesson('raft-elections');
  await page.waitForLoadState('networkidle');
  const ready = Number(await page.locator('html').getAttribute('data-ready'));
  const paint = await page.evaluate(() => performance.getEntriesByType('paint').map((entry) => `${entry.name} ${entry.startTime.toFixed(0)} ms`));
  const sizes = await Promise.all(bodies);
  for (const [name, rawBytes, gzipBytes] of sizes) print(`${name}: ${rawBytes} bytes, ${gzipBytes} gzip -9`);
  const total = sizes.reduce((sum, [, , gzipBytes]) => sum + gzipBytes, 0);
  print(`lesson page: ${(total / 1024).toFixed(1)} KiB gzip -9 in ${sizes.length} files; ${paint.join(', ')}; ready ${ready.toFixed(0)} ms`);
  expect(ready).toBeGreaterThan(0);
  expect(sizes.some(([name, rawBytes]) => name.endsWith('.wasm') && rawBytes > 100_000)).toBe(true);
});

/** Prints the frame times over the next three seconds. */
async function printFrameTimes(page: Page, subject: string) {
  const frames = await page.evaluate(async () => {
    const times: number[] = [];
    let last = await new Promise<number>(requestAnimationFrame);
    for (const until = last + 3_000; last < until; ) {
      const now = await new Promise<number>(requestAnimationFrame);
      times.push(now - last);
      last = now;
    }
    return times.sort((a, b) => a - b);
  });
  const percentile = (fraction: number) => frames[Math.min(frames.length - 1, Math.floor(frames.length * fraction))].toFixed(1);
  print(`frames over 3 s of ${subject}: ${frames.length}, median ${percentile(0.5)} ms, p95 ${percentile(0.95)} ms, longest ${percentile(1)} ms`);
}

test('frame times during playback', async ({ page, player }) => {
  await player.openSandbox('raft', '?speed=0.05');
  await player.act({ script: 'run until leader' });
  await player.call('play');
  const before = (await player.view()).event;
  await printFrameTimes(page, 'Raft at ×0.05');
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before);
});

test('frame times in the architecture editor', async ({ page }) => {
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
  await page.goto('design/');
  await press('API with Redis, PostgreSQL and payments');
  await expect.poll(async () => parseInt(await page.locator('.design-clock').innerText())).toBeGreaterThan(5);
  await printFrameTimes(page, 'the API template');
  await press('redis, cache');
  await press('Crash redis');
  await expect(page.locator('.design-verdict')).toContainText('Bottleneck: postgres');
  await printFrameTimes(page, 'the API template without its cache');
});

test('frame times with 2,000 messages in flight', async ({ page, player }) => {
  await player.openSandbox('last-writer-wins', '?speed=0.001');
  await player.call('load', { protocol: 'last-writer-wins', nodes: 128 });
  await player.call('pause');
  for (let i = 3; i <= 19; i++) await player.act({ script: `invoke C${i} write x=${i}` });
  for (let i = 0; i < 400 && (await player.view()).flights.length < 2_100; i++) await player.call('step', 5);
  const before = await player.view();
  expect(before.flights.length).toBeGreaterThan(2_000);
  await player.call('play');
  await printFrameTimes(page, `${before.nodes.length} nodes and ${before.flights.length} messages`);
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before.event);
});

for (const protocol of [
  'gfs', 'mapreduce', 'spark', 'zookeeper', 'frangipani', 'optimistic-concurrency', 'spanner',
  'kafka', 'sagas', 'multi-paxos', 'viewstamped-replication', 'oral-messages', 'pbft',
]) {
  test(`frame times in the ${protocol} sandbox`, async ({ page, player }) => {
    // Unlike `openSandbox`, this lets the sandbox start its opening scenario.
    await page.goto(`sandbox/${protocol}/`);
    await player.ready();
    await expect.poll(async () => (await player.view()).event).toBeGreaterThan(0);
    const before = (await player.view()).event;
    await printFrameTimes(page, `${protocol} with its defaults, from event ${before}`);
    print(`reached event ${(await player.view()).event}`);
  });
}

test('frame times in a swarm of 100 peers', async ({ page, player }) => {
  await player.openSandbox('bittorrent');
  await player.call('load', { protocol: 'bittorrent', nodes: 100 });
  await player.call('play');
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(500);
  await printFrameTimes(page, 'a swarm of 100 peers');
});

test('frame times with 5,000 events', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.call('step', 5_000);
  expect((await player.view()).event).toBe(5_000);
  const timings = await page.evaluate(async () => {
    const plot = document.querySelector('.spacetime-plot')!;
    const fitButton = [...document.querySelectorAll('button')].find((button) => button.getAttribute('aria-label') === 'Zoom to fit')!;
    const frame = () => new Promise<number>(requestAnimationFrame);
    await frame();
    const start = performance.now();
    fitButton.click();
    await frame();
    await frame();
    const drawMs = performance.now() - start;
    const run = async (init: (i: number) => WheelEventInit) => {
      const box = plot.getBoundingClientRect();
      const times: number[] = [];
      let last = await frame();
      for (let i = 0; i < 60; i++) {
        plot.dispatchEvent(new WheelEvent('wheel', { bubbles: true, cancelable: true, clientX: box.left + 600, clientY: box.top + 80, ...init(i) }));
        const now = await frame();
        times.push(now - last);
        last = now;
      }
      return times.sort((a, b) => a - b);
    };
    const zoom = await run((i) => ({ deltaY: i % 12 < 6 ? -100 : 100 }));
    const scroll = await run((i) => ({ deltaX: i % 40 < 20 ? 24 : -24, shiftKey: true }));
    return { drawMs, zoom, scroll };
  });
  const percentile = (times: number[], fraction: number) => times[Math.min(times.length - 1, Math.floor(times.length * fraction))].toFixed(1);
  for (const name of ['zoom', 'scroll'] as const) {
    print(`${name} over 5,000 events: median ${percentile(timings[name], 0.5)} ms, p95 ${percentile(timings[name], 0.95)} ms per frame`);
  }
  print(`5,000 events drawn within ${timings.drawMs.toFixed(0)} ms, two frames included`);
});

const DESIGNS = ['message-loss', 'idempotency-keys', 'last-writer-wins', 'paxos', 'raft-commit', 'kafka'];
const PLAYGROUNDS = [...DESIGNS, 'raft-elections', 'retries-and-backoff', 'spanner'];

/** Returns the query that opens a lesson at its playground. */
async function playgroundQuery(player: Player, slug: string) {
  const { steps } = await player.fetchLesson(slug);
  return `?step=${steps.findLastIndex((step) => step.playground) + 1}`;
}

for (const slug of PLAYGROUNDS) {
  test(`frame times in the playground of ${slug}`, async ({ page, player }) => {
    await player.openLesson(slug, await playgroundQuery(player, slug));
    await page.waitForLoadState('networkidle');
    await printFrameTimes(page, `the playground of ${slug}`);
  });
}

/** Returns the ID and the CPU time, in seconds, of every renderer process. */
async function renderers(browser: CDPSession) {
  const { processInfo } = await browser.send('SystemInfo.getProcessInfo');
  return processInfo.filter(({ type }) => type === 'renderer');
}

/** Returns the private memory of the largest renderer process in MB. This needs Linux. */
async function rendererMegabytes(browser: CDPSession) {
  const kibibytes = ({ id }: { id: number }) => Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${id}/status`, 'utf8'))![1]);
  return Math.round(Math.max(...(await renderers(browser)).map(kibibytes)) * 1_024 / 1e6);
}

/** Plays for four seconds. Returns the events per second, and describes the main thread's work per frame. */
async function samplePlayback(player: Player, cdp: CDPSession) {
  const cpuSeconds = async () => (await cdp.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'ThreadTime')!.value;
  await player.call('play');
  const [firstEvent, cpuBefore] = [(await player.view()).event, await cpuSeconds()];
  const frames = await player.page.evaluate(async () => {
    const times = [await new Promise<number>(requestAnimationFrame)];
    while (times.at(-1)! < times[0] + 4_000) times.push(await new Promise<number>(requestAnimationFrame));
    return times.slice(1).map((time, index) => time - times[index]);
  });
  const cpuMs = ((await cpuSeconds()) - cpuBefore) * 1_000;
  // The app slows down instead of skipping ahead when a frame takes more than 100 ms.
  const playedMs = frames.reduce((sum, ms) => sum + Math.min(ms, 100), 0);
  const rate = (((await player.view()).event - firstEvent) * 1_000) / playedMs;
  return { rate, cost: `${(cpuMs / frames.length).toFixed(1)} ms of CPU per frame (${frames.length} frames, longest ${Math.max(...frames).toFixed(0)} ms)` };
}

for (const slug of PLAYGROUNDS) {
  test(`an hour in the playground of ${slug}`, async ({ browser, page, player }) => {
    const [browserCdp, cdp] = [await browser.newBrowserCDPSession(), await page.context().newCDPSession(page)];
    await cdp.send('Performance.enable');
    await player.openLesson(slug, await playgroundQuery(player, slug));
    await page.waitForLoadState('networkidle');
    const early = await samplePlayback(player, cdp);
    const earlyMegabytes = await rendererMegabytes(browserCdp);
    // Stepping reports every event to the lesson, as playback does, but draws only once for each minute.
    const eventsPerMinute = Math.ceil(Math.max(early.rate, 1) * 60);
    for (let minute = 0; minute < 60; minute++) await player.call('step', eventsPerMinute);
    const late = await samplePlayback(player, cdp);
    const { event } = await player.view();
    expect(event).toBeGreaterThan(60 * eventsPerMinute);
    print(`${slug} at first: ${earlyMegabytes} MB, ${early.cost}`);
    print(`${slug} after an hour, at event ${event}: ${await rendererMegabytes(browserCdp)} MB, ${late.cost}`);
  });
}

test('CPU use of a hidden playground', async ({ baseURL, browser, player }) => {
  const cdp = await browser.newBrowserCDPSession();
  const url = `${baseURL}lesson/retries-and-backoff/${await playgroundQuery(player, 'retries-and-backoff')}`;
  const idle = new Set((await renderers(cdp)).map(({ id }) => id));
  // Playwright keeps its own pages visible, so this one is opened behind its back.
  const { browserContextId } = await cdp.send('Target.createBrowserContext', { disposeOnDetach: true });
  const { targetId } = await cdp.send('Target.createTarget', { url, browserContextId, width: 1_440, height: 900 });
  const cpuSeconds = async () => (await renderers(cdp)).reduce((sum, { id, cpuTime }) => sum + (idle.has(id) ? 0 : cpuTime), 0);
  /** Lets the page settle, and returns the milliseconds of CPU time that it then uses in five seconds. */
  const sample = async () => {
    await sleep(5_000);
    const before = await cpuSeconds();
    await sleep(5_000);
    return Math.round(((await cpuSeconds()) - before) * 1_000);
  };
  const visible = await sample();
  const { windowId } = await cdp.send('Browser.getWindowForTarget', { targetId });
  await cdp.send('Browser.setWindowBounds', { windowId, bounds: { windowState: 'minimized' } });
  print(`CPU time of a playground in 5 s: ${visible} ms while visible, ${await sample()} ms while hidden`);
  expect(visible).toBeGreaterThan(0);
  await cdp.detach();
});

/** Clicks `target`, and prints the time until the frame that has `selector` is painted. */
async function time(subject: string, target: Locator, selector: string) {
  const ms = await target.evaluate(async (element, selector) => {
    const start = performance.now();
    element.dispatchEvent(new MouseEvent('click', { bubbles: true }));
    do await new Promise(requestAnimationFrame);
    while (!document.querySelector(selector));
    await new Promise((resolve) => setTimeout(resolve));
    return performance.now() - start;
  }, selector);
  print(`${subject}: ${ms.toFixed(0)} ms`);
}

test('response times in an open task, with the CPU throttled 4×', async ({ page, player }) => {
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  await player.openLesson('raft-elections', '?step=4');
  await time('a tap', player.handle('Time out S1'), '.budget b');
  await player.finishRun();
  while (!(await player.lesson.locator('.hints').isVisible())) await player.lessonButton('Hint').click();
  const goal = (await player.fetchLesson('raft-elections')).steps[3].goals![0];
  for (let shown = 1; shown < goal.hints.length; shown++) await player.lessonButton('Hint').click();
  await time('the first hint', player.lessonButton('Hint'), '.hint-ring');
  await time('a later tap', player.handle('Reboot S3'), '.budget .spent');
});

for (const protocol of ['raft', 'paxos', 'two-phase-commit', 'last-writer-wins', 'lease-lock', 'gossip']) {
  test(`frame times with the panel open in ${protocol}`, async ({ page, player }) => {
    await page.setViewportSize({ width: 1366, height: 650 });
    await page.goto(`sandbox/${protocol}/`);
    await player.ready();
    await page.waitForLoadState('networkidle');
    await player.chooseMore('Workload', 'One request at a time');
    for (const tab of (await player.inspector.getByRole('tab').all()).slice(0, 3)) {
      await tab.click();
      await player.call('play');
      await printFrameTimes(page, `${protocol}, ${await tab.innerText()}`);
    }
  });
}

test('response times in the sandbox, with the CPU throttled 4×', async ({ page, player }) => {
  await page.goto('sandbox/raft/');
  await player.ready();
  await page.waitForLoadState('networkidle');
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  await time('choosing a tool', player.tool('Crash server'), '[aria-label="Crash S2"]');
  await time('a crash', player.handle('Crash S2'), '[aria-label="Restart S2"]');
  await time('a restart', player.handle('Restart S2'), '[aria-label="Crash S2"]');
  await time('inspecting a server', player.node('S3'), '.target-actions');
});

for (const slug of DESIGNS) {
  test(`the gremlin’s first move in ${slug}, with the CPU throttled 4×`, async ({ page, player }) => {
    // A survivor takes longest, because it has an attack for each aim.
    await player.fillBlanks(survivor(await player.openDesign(slug)));
    const cdp = await page.context().newCDPSession(page);
    await cdp.send('Emulation.setCPUThrottlingRate', { rate: 4 });
    await time(`the gremlin’s first move in ${slug}`, player.primaryButton, '.attack-turns [aria-current]');
  });
}
