// How soon lessons can be read and played on a slow phone: 1.6 Mbit/s, 150 ms, a processor four times slower.
// After a release build: `node e2e/pictures/phone.mjs [--gzip] [--pictures folder] [lesson …]`. It prints medians.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { chromium, devices } from '@playwright/test';

const ROUNDS = 3;
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.wasm': 'application/wasm', '.svg': 'image/svg+xml' };
const NETWORK = { offline: false, latency: 150, downloadThroughput: 200_000, uploadThroughput: 93_750 };

/** Serves a folder as a host does that has its files packed, with `br` or `gzip`. */
export async function host(folder, encoding) {
  const packed = new Map();
  const pack = (file) => {
    const copy = `${file}.${encoding.slice(0, 2)}`;
    return existsSync(copy) ? readFileSync(copy) : (encoding === 'br' ? brotliCompressSync : gzipSync)(readFileSync(file));
  };
  const server = createServer(({ url }, response) => {
    const file = join(folder, new URL(url, 'http://host').pathname.replace(/\/$/, '/index.html'));
    if (!existsSync(file)) return response.writeHead(404).end();
    if (!packed.has(file)) packed.set(file, pack(file));
    response.writeHead(200, { 'Content-Type': TYPES[extname(file)] ?? 'text/plain', 'Content-Encoding': encoding }).end(packed.get(file));
  });
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening).unref());
  return `http://127.0.0.1:${server.address().port}/`;
}

/**
 * A first visit: milliseconds until the first paint and until the first frame that has `ready`, a selector, and the
 * kilobytes that have come by then. `frames` is what the screen showed from when on, if the visit is `filmed`.
 */
export async function visit(browser, address, ready, { slow = true, filmed } = {}) {
  const page = await browser.newPage({ ...devices['Pixel 7'], viewport: { width: 390, height: 844 }, deviceScaleFactor: 1 });
  const tools = await page.context().newCDPSession(page);
  if (slow) {
    await tools.send('Network.enable');
    await tools.send('Network.emulateNetworkConditions', NETWORK);
    await tools.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  }
  const frames = [];
  tools.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    frames.push({ at: metadata.timestamp * 1000, data });
    tools.send('Page.screencastFrameAck', { sessionId }).catch(() => undefined);
  });
  if (filmed) await tools.send('Page.startScreencast', { format: 'jpeg' });
  await page.addInitScript((ready) => {
    globalThis.readyAt = new Promise((seen) => {
      const look = () => (document.querySelector(ready) ? seen(performance.now()) : requestAnimationFrame(look));
      look();
    });
  }, ready);
  await page.goto(address, { waitUntil: 'commit' });
  await filmed?.(page);
  const figures = await page.evaluate(async () => {
    const ready = await globalThis.readyAt;
    await new Promise((painted) => setTimeout(painted, 300));
    const loaded = ['navigation', 'resource'].flatMap((type) => performance.getEntriesByType(type));
    const bytes = loaded.filter(({ responseEnd }) => responseEnd <= ready).reduce((sum, file) => sum + file.encodedBodySize, 0);
    const [paint] = performance.getEntriesByName('first-contentful-paint');
    return { begun: performance.timeOrigin, paint: paint?.startTime, ready, kilobytes: bytes / 1000 };
  });
  await page.close();
  return { ...figures, frames: frames.map(({ at, data }) => ({ at: at - figures.begun, data })) };
}

/** Prints a row for each `[name, address, ready]`. In rounds, so that a machine's slow spells fall on all alike. */
export async function compare(browser, pages) {
  const visits = pages.map(() => ({ quick: [], slow: [] }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [index, [, address, ready]] of pages.entries()) {
      visits[index].quick.push(await visit(browser, address, ready, { slow: false }));
      visits[index].slow.push(await visit(browser, address, ready));
    }
  }
  const median = (all, figure) => Math.round(all.map((one) => one[figure]).sort((a, b) => a - b)[all.length >> 1]);
  console.table(Object.fromEntries(visits.map(({ quick, slow }, index) => [pages[index][0], {
    'KB': median(slow, 'kilobytes'),
    'ready here, ms': median(quick, 'ready'),
    'ready on the phone': median(slow, 'ready'),
    'first paint there': median(slow, 'paint'),
  }])));
}

/** One picture of the screen at 1, 2, 3 and 4 seconds, for somebody who answers as soon as he can. */
async function film(browser, address, path) {
  const filmed = async (page) => {
    await page.locator('.answer, #go').first().tap();
    await page.waitForFunction(() => performance.now() > 4_000, null, { polling: 200 });
  };
  const { frames } = await visit(browser, address, PLAYS, { filmed });
  const shown = [1, 2, 3, 4].map((second) => {
    const frame = frames.findLast(({ at }) => at <= second * 1000);
    return `<figure style="margin:4px;width:390px">${second} s<img src="data:image/jpeg;base64,${frame?.data}" alt="" border="1"></figure>`;
  });
  const sheet = await browser.newPage({ viewport: { width: 1610, height: 890 } });
  await sheet.setContent(`<body style="display:flex;font:16px sans-serif">${shown.join('')}`);
  await sheet.screenshot({ path });
  await sheet.close();
}

/** The program has taken over from the first picture. */
export const PLAYS = 'html:not(.first) body > .app .lesson-step-title';

if (process.argv[1] === import.meta.filename) {
  const options = { gzip: { type: 'boolean' }, pictures: { type: 'string' } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const site = await host(join(import.meta.dirname, '..', '..', 'dist'), values.gzip ? 'gzip' : 'br');
  const pages = (positionals.length > 0 ? positionals : ['lost-message']).map((slug) => [slug, `${site}lesson/${slug}/`, PLAYS]);
  const browser = await chromium.launch({ executablePath: process.env.FAULTLINE_CHROME ?? '/usr/bin/chromium', args: ['--disable-gpu'] });
  await compare(browser, pages);
  for (const [slug, address] of values.pictures ? pages : []) await film(browser, address, join(values.pictures, `${slug}.png`));
  await browser.close();
}
