// Prerenders the home page and the first step of each lesson by running the app in a browser, so that
// learners can read and answer while the app is still loading. `cargo xtask build --release` runs this if a
// browser is available: `node e2e/pictures/first.mjs dist`. scripts/first.js shows the prerendered page, and
// src/ui/prerender.rs removes it.
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { chromium } from '@playwright/test';
import { saveWorksheet } from './worksheet.mjs';

const site = resolve(process.argv[2]);
const host = 'http://faultline.invalid/';
const script = (await readdir(site)).find((name) => /^first-.*\.js$/.test(name));
const browser = await chromium.launch({
  executablePath: process.env.FAULTLINE_CHROME ?? '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-gpu'],
});
const page = await browser.newPage({ reducedMotion: 'reduce', serviceWorkers: 'block' });
await page.route('**/*', (route) => {
  const path = decodeURIComponent(new URL(route.request().url()).pathname);
  return route.fulfill({ path: join(site, path.endsWith('/') ? `${path}index.html` : path) });
});

/** Viewport sizes to prerender; style/widgets.css selects one. `low` is a phone with its toolbars showing. */
const SCREENS = { wide: [1440, 900], narrow: [390, 844], low: [390, 664] };

/** Returns the HTML of the current page, with one copy of the stage for each viewport size. */
async function capture() {
  await page.waitForSelector('.home svg.picture, .app .lesson-step-title');
  await page.waitForSelector('svg.picture, .order');
  await page.waitForFunction(() => document.querySelector('html[data-loaded], .home'));
  for (const [screen, [width, height]] of Object.entries(SCREENS)) {
    await page.setViewportSize({ width, height });
    await page.evaluate(async (screen) => {
      // The text, container and stage resize on successive frames, so wait until the size is stable.
      for (let stableFrames = 0, previous; stableFrames < 4; ) {
        await new Promise(requestAnimationFrame);
        const picture = document.querySelector('svg.picture');
        const size = `${picture?.clientHeight} ${picture?.getAttribute('viewBox')}`;
        [stableFrames, previous] = [size === previous ? stableFrames + 1 : 0, size];
      }
      if (!globalThis.snapshot) {
        globalThis.snapshot = document.querySelector('.app, .home').cloneNode(true);
        globalThis.snapshot.querySelector('svg.picture')?.remove();
      }
      const original = document.querySelector('svg.picture');
      if (!original) return;
      const picture = original.cloneNode(true);
      picture.classList.add(`for-${screen}`);
      globalThis.snapshot.querySelector('.stage-field').append(picture);
    }, screen);
  }
  return page.evaluate(() => {
    const root = globalThis.snapshot;
    // A slider's current value isn't reflected in its markup.
    for (const input of root.querySelectorAll('input')) input.setAttribute('value', input.value);
    // The diagram and its styles are loaded later.
    root.querySelector('.pane-diagram')?.replaceChildren();
    // Nothing on the stage is interactive until the app has loaded.
    root.querySelector('.order')?.setAttribute('inert', '');
    for (const element of root.querySelectorAll('svg.picture [tabindex]')) element.removeAttribute('tabindex');
    return root.outerHTML.replace(/<!--.*?-->/g, '');
  });
}

const entries = await readdir(join(site, 'lesson'), { withFileTypes: true });
const pages = ['', ...entries.filter((entry) => entry.isDirectory()).map(({ name }) => `lesson/${name}/`)];
for (const path of pages) {
  const file = join(site, path, 'index.html');
  const html = await readFile(file, 'utf8');
  // Already prerendered.
  if (html.includes('<div id="first">')) continue;
  const prose = /<main id="prose">[^]*?<\/main>/;
  if (!prose.test(html)) throw new Error(`${file} has no #prose element`);
  await page.setViewportSize({ width: SCREENS.wide[0], height: SCREENS.wide[1] });
  await page.goto(host + path);
  const prerendered = `<div id="first">${await capture()}</div>`;
  // The script must run before the first paint.
  const withScript = html.replace('</head>', () => `<script src="${script}"></script></head>`);
  // The app reads the course outline from the static content.
  const [map] = html.match(/<pre id="course"[^]*?<\/pre>/) ?? [''];
  const replacement = (match) => `${prerendered}\n${map}\n<noscript>${match.replace(map, '')}</noscript>`;
  await writeFile(file, withScript.replace(prose, replacement));
  if (path) await saveWorksheet(page, site, path.split('/')[1]);
}
await browser.close();
console.log(`  prerendered ${pages.length} pages`);
