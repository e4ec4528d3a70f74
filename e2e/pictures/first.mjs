// Draws the start page and the first picture of each lesson into their documents, by the program itself, so that
// they can be read and answered while it is still on its way. `cargo xtask build --release` runs this where there
// is a browser: `node e2e/pictures/first.mjs dist`. scripts/first.js shows the picture, src/first.rs takes it away.
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { chromium } from '@playwright/test';
import { saveWorksheet } from './worksheet.mjs';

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

/** The screens for which a picture is drawn; style/widgets.css chooses one. A phone's browser leaves a low one. */
const SCREENS = { wide: [1440, 900], narrow: [390, 844], low: [390, 664] };

/** The page as it stands, for all screens: they differ in the picture alone. */
async function first() {
  await page.waitForSelector('.home svg.picture, .app .lesson-step-title');
  await page.waitForSelector('svg.picture, .order');
  // A lesson is whole once scripts can talk to it.
  await page.waitForFunction(() => globalThis.faultline ?? document.querySelector('.home'));
  for (const [screen, [width, height]] of Object.entries(SCREENS)) {
    await page.setViewportSize({ width, height });
    await page.evaluate(async (screen) => {
      // Text, field and picture follow each other, a frame apart.
      for (let same = 0, before; same < 4; ) {
        await new Promise(requestAnimationFrame);
        const picture = document.querySelector('svg.picture');
        const now = `${picture?.clientHeight} ${picture?.getAttribute('viewBox')}`;
        [same, before] = [now === before ? same + 1 : 0, now];
      }
      if (!globalThis.begun) {
        globalThis.begun = document.querySelector('.app, .home').cloneNode(true);
        globalThis.begun.querySelector('svg.picture')?.remove();
      }
      const shown = document.querySelector('svg.picture');
      if (!shown) return;
      const picture = shown.cloneNode(true);
      picture.classList.add(`for-${screen}`);
      Object.assign(picture.dataset, { width: shown.clientWidth, height: shown.clientHeight });
      globalThis.begun.querySelector('.stage-field').append(picture);
    }, screen);
  }
  return page.evaluate(() => {
    const first = globalThis.begun;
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
  await page.setViewportSize({ width: SCREENS.wide[0], height: SCREENS.wide[1] });
  await page.goto(host + path);
  const drawn = `<div id="first">${await first()}</div>`;
  // The script is read before the body is painted.
  const begun = html.replace('</head>', () => `<script src="${named}"></script></head>`);
  // The program reads the map of the course from the prose.
  const [map] = html.match(/<pre id="course"[^]*?<\/pre>/) ?? [''];
  const replaced = (whole) => `${drawn}\n${map}\n<noscript>${whole.replace(map, '')}</noscript>`;
  await writeFile(file, begun.replace(prose, replaced));
  if (path) await saveWorksheet(page, site, path.split('/')[1]);
}
await browser.close();
console.log(`  ${pages.length} pages begin with their first picture`);
