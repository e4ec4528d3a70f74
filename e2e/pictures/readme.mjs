// Captures the README's images from the site in dist/. Run it with `cargo xtask screenshots`.
// The page's clock is advanced manually, so the images don't depend on the speed of the machine.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium } from '@playwright/test';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';

const root = fileURLToPath(new URL('../../', import.meta.url));
const outputDir = join(root, 'docs/images');
const ORIGIN = 'http://faultline.invalid/';
const FRAME_MS = 80;
const MAX_FRAMES = 400;

const browser = await chromium.launch({ executablePath: process.env.FAULTLINE_CHROME, args: ['--disable-gpu'] });

/** Creates a browser tab that is served from dist/. */
async function newPage(viewport) {
  const page = await browser.newPage({ viewport, colorScheme: 'light', serviceWorkers: 'block' });
  await page.route('**/*', (route) => {
    const { pathname } = new URL(route.request().url());
    return route.fulfill({ path: join(root, 'dist', pathname.replace(/\/$/, '/index.html')) });
  });
  return page;
}

/** Opens a page of the site, waits for the app to start, and stops the clock. */
async function open(path, viewport) {
  const page = await newPage(viewport);
  // A first visit's tips would cover the picture.
  await page.addInitScript(() => localStorage.setItem('faultline.tips', 'timeout partition menu'));
  await page.clock.install({ time: 0 });
  await page.goto(ORIGIN + path);
  await page.waitForFunction(() => document.querySelector('svg.picture') && !document.querySelector('#first, .animating'));
  await page.waitForLoadState('networkidle');
  await page.clock.pauseAt(600_000);
  return page;
}

/** Encodes screenshots as a looping GIF that stores only the pixels that change between frames. */
function encodeGif(screenshots) {
  const frames = screenshots.map((screenshot) => PNG.sync.read(screenshot));
  const sample = Buffer.concat(frames.filter((_, index) => index % 10 === 0).map((frame) => frame.data));
  const palette = gifenc.quantize(new Uint8Array(sample), 255);
  const transparentIndex = palette.length;
  const gif = gifenc.GIFEncoder();
  let previous;
  for (const { data, width, height } of frames) {
    const pixels = gifenc.applyPalette(new Uint8Array(data), palette);
    const changed = pixels.map((color, index) => (color === previous?.[index] ? transparentIndex : color));
    const first = previous ? {} : { palette: [...palette, [0, 0, 0]] };
    gif.writeFrame(changed, width, height, { ...first, delay: FRAME_MS, transparent: true, transparentIndex, dispose: 1 });
    previous = pixels;
  }
  gif.finish();
  return gif.bytes();
}

/** Returns the compiled steps of a lesson. */
const readSteps = async (slug) => JSON.parse(await readFile(join(root, `dist/lesson/${slug}/lesson.json`), 'utf8')).steps;

/** Draws a fingertip that follows the mouse, since screenshots have no pointer. */
function showPointer() {
  const tip = document.body.appendChild(document.createElement('div'));
  tip.style.cssText = `position: fixed; z-index: 99; left: -99px; width: 34px; height: 34px; translate: -50% -50%;
    pointer-events: none; border: 3px solid white; border-radius: 50%; background: #1c223399`;
  addEventListener('pointermove', ({ x, y }) => Object.assign(tip.style, { left: `${x || -99}px`, top: `${y}px` }), true);
}

/** Records Raft's sandbox: a write, a partition that cuts off the leader, and the election that follows. */
async function capturePartition() {
  const page = await open('sandbox/raft/', { width: 1280, height: 640 });
  await page.evaluate(showPointer);
  const leaders = () => page.evaluate(() => faultline.view().nodes.filter((node) => node.role === 'leader').map((node) => node.id));
  const screenshots = [];
  const record = async () => {
    if (screenshots.length === MAX_FRAMES) throw new Error('no new leader was elected');
    await page.clock.runFor(FRAME_MS);
    // CSS animations follow the real clock, so they would flicker.
    screenshots.push(await page.screenshot({ animations: 'disabled' }));
  };
  const recordFor = async (ms) => {
    for (let elapsed = 0; elapsed < ms; elapsed += FRAME_MS) await record();
  };

  const tap = async (name) => {
    const { x, y, width, height } = await page.getByRole('button', { name }).first().boundingBox();
    await page.mouse.move(x + width / 2, y + height / 2);
    await recordFor(500);
    await page.mouse.down();
    await page.mouse.up();
    await recordFor(300);
    await page.mouse.move(0, 0);
  };

  const [leader] = await leaders();
  await tap('Add item');
  await recordFor(4000);
  await tap('Partition');
  await tap(new RegExp(`^${leader},`));
  while ((await leaders()).every((id) => id === leader)) await record();
  await recordFor(3500);
  await writeFile(join(outputDir, 'partition.gif'), encodeGif(screenshots));
}

/** Captures the first prediction of the lesson on retries at its outcome. */
async function captureLesson() {
  const steps = await readSteps('retries-and-backoff');
  const index = steps.findIndex((step) => step.prediction?.options.every((option) => !option.node) && !step.goals?.length);
  const page = await open(`lesson/retries-and-backoff/?step=${index + 1}`, { width: 1280, height: 800 });
  await page.locator('.answer').nth(steps[index].prediction.options.findIndex((option) => option.right)).click();
  while ((await page.evaluate(() => faultline.lesson().phase)) === 'watch') await page.clock.runFor(500);
  await page.clock.runFor(1000);
  await page.screenshot({ path: join(outputDir, 'lesson.png'), animations: 'disabled' });
}

/** Captures the code lab at the end of the run that breaks a broadcast without retries. */
async function captureLab() {
  const page = await open('lab/broadcast/', { width: 1440, height: 900 });
  // The judge runs in a worker, in real time.
  await page.clock.resume();
  const source = await readFile(join(root, 'content/exercises/03-broadcast/send-once.js'), 'utf8');
  await page.getByRole('textbox', { name: 'Your code' }).press('ControlOrMeta+a');
  await page.keyboard.insertText(source);
  await page.getByRole('button', { name: 'Try to break my code' }).click();
  await page.getByRole('status', { name: 'Outcome' }).getByText('never receives').waitFor({ timeout: 120_000 });
  await page.getByText('step 3 of 3').waitFor();
  await page.screenshot({ path: join(outputDir, 'lab.png'), animations: 'disabled' });
}

/** Captures the architecture editor while a crashed cache overloads a database. The run is in a worker, in real time. */
async function captureDesign() {
  const page = await newPage({ width: 1440, height: 900 });
  await page.goto(`${ORIGIN}design/`);
  await page.getByRole('button', { name: 'API with Redis, PostgreSQL and payments' }).click();
  const reach = (time) => page.waitForFunction((time) => parseInt(document.querySelector('.design-clock')?.textContent) >= time, time);
  await reach(10);
  await page.getByRole('button', { name: 'redis, cache', exact: true }).click();
  await page.getByRole('button', { name: 'Crash redis', exact: true }).first().click();
  await reach(18);
  await page.screenshot({ path: join(outputDir, 'design.png') });
}

await mkdir(outputDir, { recursive: true });
await capturePartition();
await captureLesson();
await captureLab();
await captureDesign();
await browser.close();
console.log('  wrote the images in docs/images/');
