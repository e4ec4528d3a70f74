// Saves each lesson's worksheet next to its page, so that scripts/worksheet.js can print it before the app
// has loaded.
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Writes `worksheet.html` for the lesson that is open in `page`, and adds the print script to its page and
 * embed.
 */
export async function saveWorksheet(page, site, slug) {
  const names = await readdir(site);
  await page.waitForSelector('html[data-printable]', { state: 'attached' });
  const stylesheet = await readFile(join(site, names.find((name) => /^style-.*\.css$/.test(name))), 'utf8');
  const html = await page.evaluate(async (stylesheet) => {
    dispatchEvent(new Event('beforeprint'));
    await new Promise(requestAnimationFrame);
    const worksheet = document.querySelector('.paper').cloneNode(true);
    // The lesson's page may not have loaded the full stylesheet yet.
    worksheet.append(Object.assign(document.createElement('style'), { textContent: stylesheet }));
    return worksheet.outerHTML.replace(/<!--.*?-->/g, '').replaceAll(document.baseURI, '{site}');
  }, stylesheet);
  const path = `lesson/${slug}/worksheet.html`;
  await writeFile(join(site, path), html);

  const script = names.find((name) => /^worksheet-.*\.js$/.test(name));
  const tag = `<script id="worksheet" src="${script}" data-src="${path}"></script>`;
  for (const folder of ['lesson', 'embed']) {
    const file = join(site, folder, slug, 'index.html');
    await writeFile(file, (await readFile(file, 'utf8')).replace('</head>', () => `${tag}</head>`));
  }
}
