// Draws the start page and the first picture of each lesson into their documents, by the program itself, so that
// they can be read and answered while it is still on its way. `cargo xtask build --release` runs this where there
// is a browser: `node e2e/pictures/first.mjs dist`. scripts/first.js shows the picture, src/first.rs takes it away.
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { chromium } from '@playwright/test';

const site = resolve(process.argv[2]);
const host = 'http://faultline.invalid/';
const named = (await readdir(site)).find((name) => /^first-.*\.js$/.test(name));
const browser = await chromium.launch({
  executablePath: process.env.FAULTLINE_CHROME ?? '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-gpu'],
});
const page = await browser.newPage({ reducedMotion: 'reduce', serviceWorkers: 'block' });
await page.route('**/*', (route) => {
  const path = decodeURIComponent(new URL(route.request().url()).pathname);
  return route.fulfill({ path: join(site, path.endsWith('/') ? `${path}index.html` : path) });
});

/** The page as it stands, for screens of both kinds: they differ in the picture alone. */
async function first() {
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.waitForSelector('.home svg.picture, .app .lesson-step-title');
  await page.waitForSelector('svg.picture, .order');
  // A lesson is whole once scripts can talk to it.
  await page.waitForFunction(() => globalThis.faultline ?? document.querySelector('.home'));
  const drawn = () => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await drawn();
  await page.evaluate(() => (globalThis.first = document.querySelector('.app, .home').cloneNode(true)));
  await page.setViewportSize({ width: 390, height: 844 });
  await drawn();
  return page.evaluate(() => {
    const { first } = globalThis;
    const wide = first.querySelector('svg.picture');
    const narrow = document.querySelector('svg.picture')?.cloneNode(true);
    wide?.classList.add('for-wide');
    narrow?.classList.add('for-narrow');
    wide?.after(narrow);
    // Where a slider stands is not in its markup.
    for (const input of first.querySelectorAll('input')) input.setAttribute('value', input.value);
    // A diagram comes later, and so do its styles.
    first.querySelector('.pane-diagram')?.replaceChildren();
    // Nothing in the picture can be reached before the program is there.
    first.querySelector('.order')?.setAttribute('inert', '');
    for (const mark of first.querySelectorAll('svg.picture [tabindex]')) mark.removeAttribute('tabindex');
    return first.outerHTML.replace(/<!--.*?-->/g, '');
  });
}

const entries = await readdir(join(site, 'lesson'), { withFileTypes: true });
const pages = ['', ...entries.filter((entry) => entry.isDirectory()).map(({ name }) => `lesson/${name}/`)];
for (const path of pages) {
  const file = join(site, path, 'index.html');
  const html = await readFile(file, 'utf8');
  // It was drawn before.
  if (html.includes('<div id="first">')) continue;
  const prose = /<main id="prose">[^]*?<\/main>/;
  if (!prose.test(html)) throw new Error(`${file} has no prose`);
  await page.goto(host + path);
  const drawn = `<div id="first">${await first()}</div>`;
  // The script is read before the body is painted.
  const begun = html.replace('</head>', () => `<script src="${named}"></script></head>`);
  // The program reads the map of the course from the prose.
  const [map] = html.match(/<pre id="course"[^]*?<\/pre>/) ?? [''];
  const replaced = (whole) => `${drawn}\n${map}\n<noscript>${whole.replace(map, '')}</noscript>`;
  await writeFile(file, begun.replace(prose, replaced));
}
await browser.close();
console.log(`  ${pages.length} pages begin with their first picture`);
