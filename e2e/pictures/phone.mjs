// Measures lesson load times on a slow phone (1.6 Mbit/s, 150 ms latency, 4x CPU throttling) and prints
// medians. Needs a release build.
// Usage: `node e2e/pictures/phone.mjs [--gzip] [--baseline folder] [--from page] [--pictures folder] [lesson...]`
// `--baseline` measures another build in the same run. `--from` first spends a while on a page, such as `/` or
// the previous lesson: `--from /lesson/message-loss/ idempotency-keys`.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { chromium, devices } from '@playwright/test';

const ROUNDS = 3;
/** The time spent on the page of `--from`. */
const READING_MS = 12_000;
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.wasm': 'application/wasm', '.svg': 'image/svg+xml' };
const NETWORK = { offline: false, latency: 150, downloadThroughput: 200_000, uploadThroughput: 93_750 };

/** Serves `folder` with `br` or `gzip` compression and returns the server's URL. */
export async function serve(folder, encoding) {
  const cache = new Map();
  const compress = (file) => {
    const precompressed = `${file}.${encoding.slice(0, 2)}`;
    return existsSync(precompressed) ? readFileSync(precompressed) : (encoding === 'br' ? brotliCompressSync : gzipSync)(readFileSync(file));
  };
  const server = createServer(({ url }, response) => {
    const file = join(folder, new URL(url, 'http://host').pathname.replace(/\/$/, '/index.html'));
    if (!existsSync(file)) return response.writeHead(404).end();
    if (!cache.has(file)) cache.set(file, compress(file));
    // GitHub Pages lets browsers keep every file for ten minutes.
    const headers = { 'Content-Type': TYPES[extname(file)] ?? 'text/plain', 'Content-Encoding': encoding, 'Cache-Control': 'max-age=600' };
    response.writeHead(200, headers).end(cache.get(file));
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve).unref());
  return `http://127.0.0.1:${server.address().port}/`;
}

/**
 * Loads `url` with a cold cache, or after reading the page `from`. Returns the milliseconds until the first paint, until
 * the selector `ready` matches and until `faultline.lesson()` answers, and the kilobytes downloaded when ready. If `interact` is given, it runs during the load, and
 * `frames` holds a timestamped screencast.
 */
export async function visit(browser, url, ready, { slow = true, from, interact } = {}) {
  // A service worker's downloads would escape the throttling.
  const page = await browser.newPage({ ...devices['Pixel 7'], viewport: { width: 390, height: 844 }, deviceScaleFactor: 1, serviceWorkers: 'block' });
  const cdp = await page.context().newCDPSession(page);
  if (slow) {
    await cdp.send('Network.enable');
    await cdp.send('Network.emulateNetworkConditions', NETWORK);
    await cdp.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  }
  if (from) await Promise.all([page.goto(from, { waitUntil: 'networkidle' }), page.waitForTimeout(slow ? READING_MS : 0)]);
  const frames = [];
  cdp.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    frames.push({ at: metadata.timestamp * 1000, data });
    cdp.send('Page.screencastFrameAck', { sessionId }).catch(() => undefined);
  });
  if (interact) await cdp.send('Page.startScreencast', { format: 'jpeg' });
  await page.addInitScript((ready) => {
    const when = (isDone) => new Promise((resolve) => {
      const poll = () => (isDone() ? resolve(performance.now()) : requestAnimationFrame(poll));
      poll();
    });
    globalThis.milestones = Promise.all([when(() => document.querySelector(ready)), when(() => globalThis.faultline?.lesson())]);
  }, ready);
  await page.goto(url, { waitUntil: 'commit' });
  await interact?.(page);
  const metrics = await page.evaluate(async () => {
    const [ready, api] = await globalThis.milestones;
    await new Promise((resolve) => setTimeout(resolve, 300));
    const loaded = ['navigation', 'resource'].flatMap((type) => performance.getEntriesByType(type));
    const bytes = loaded.filter((file) => file.responseEnd <= ready && file.transferSize > 0).reduce((sum, file) => sum + file.encodedBodySize, 0);
    const [paint] = performance.getEntriesByName('first-contentful-paint');
    return { timeOrigin: performance.timeOrigin, paint: paint?.startTime, ready, api, kilobytes: bytes / 1000 };
  });
  await page.close();
  return { ...metrics, frames: frames.map(({ at, data }) => ({ at: at - metrics.timeOrigin, data })) };
}

/**
 * Prints one row per `[name, url, ready, from]`. Visits are interleaved, so that machine noise affects all pages
 * equally.
 */
export async function compare(browser, pages) {
  const visits = pages.map(() => ({ quick: [], slow: [] }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [index, [, url, ready, from]] of pages.entries()) {
      visits[index].quick.push(await visit(browser, url, ready, { slow: false, from }));
      visits[index].slow.push(await visit(browser, url, ready, { from }));
    }
  }
  const median = (samples, metric) => Math.round(samples.map((sample) => sample[metric]).sort((a, b) => a - b)[samples.length >> 1]);
  console.table(Object.fromEntries(visits.map(({ quick, slow }, index) => [pages[index][0], {
    'KB': median(slow, 'kilobytes'),
    'ready, unthrottled (ms)': median(quick, 'ready'),
    'ready, phone (ms)': median(slow, 'ready'),
    'API, phone (ms)': median(slow, 'api'),
    'first paint, phone (ms)': median(slow, 'paint'),
  }])));
}

/**
 * Saves a filmstrip of the screen at 1, 2, 3 and 4 seconds, for a learner who answers as early as possible.
 */
async function saveFilmstrip(browser, url, path) {
  const interact = async (page) => {
    await page.locator('.answer, #go').first().tap();
    await page.waitForFunction(() => performance.now() > 4_000, null, { polling: 200 });
  };
  const { frames } = await visit(browser, url, APP_READY, { interact });
  const stills = [1, 2, 3, 4].map((second) => {
    const frame = frames.findLast(({ at }) => at <= second * 1000);
    return `<figure style="margin:4px;width:390px">${second} s<img src="data:image/jpeg;base64,${frame?.data}" alt="" border="1"></figure>`;
  });
  const sheet = await browser.newPage({ viewport: { width: 1610, height: 890 } });
  await sheet.setContent(`<body style="display:flex;font:16px sans-serif">${stills.join('')}`);
  await sheet.screenshot({ path });
  await sheet.close();
}

/** Selector that matches once the app has replaced the prerendered page. */
export const APP_READY = 'html:not(.first) body > .app .lesson-step-title';

if (process.argv[1] === import.meta.filename) {
  const options = { gzip: { type: 'boolean' }, baseline: { type: 'string' }, from: { type: 'string' }, pictures: { type: 'string' } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const pages = [];
  for (const [suffix, folder] of [['', join(import.meta.dirname, '..', '..', 'dist')], ['-baseline', values.baseline]]) {
    if (!folder) continue;
    const site = await serve(folder, values.gzip ? 'gzip' : 'br');
    const from = values.from && new URL(values.from, site).href;
    for (const slug of positionals.length > 0 ? positionals : ['message-loss']) pages.push([slug + suffix, `${site}lesson/${slug}/`, APP_READY, from]);
  }
  const browser = await chromium.launch({ executablePath: process.env.FAULTLINE_CHROME ?? '/usr/bin/chromium', args: ['--disable-gpu'] });
  await compare(browser, pages);
  for (const [slug, url] of values.pictures ? pages : []) await saveFilmstrip(browser, url, join(values.pictures, `${slug}.png`));
  await browser.close();
}
