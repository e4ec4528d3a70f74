// Builds a standalone HTML file with the app and its lessons inlined, from the files that the site serves.
//
// The build concatenates the files in this directory into one module, which a page loads when the user
// downloads a handout. It also prepends `SITE`, the list of the app's files (see xtask/src/pages/handout.rs).

/** A handout may run its own inline code but can't make network requests. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'unsafe-inline' 'wasm-unsafe-eval' data:",
  "style-src 'unsafe-inline'",
  'img-src data: blob:',
  'font-src data:',
  "form-action 'none'",
].join('; ');

/**
 * Returns the HTML for the lessons in `slugs`. With several lessons, `title` is the heading of their index.
 * `customLesson` is the JSON of a lesson that isn't on the site.
 */
async function buildHtml(slugs, title, customLesson) {
  const page = new DOMParser().parseFromString(await fetchText(customLesson ? 'play/' : `lesson/${slugs[0]}/`), 'text/html');
  if (customLesson) describeCustomLesson(page, JSON.parse(customLesson));
  const { head, body } = page;
  const create = (tag, attributes, text = '') => {
    const element = page.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    element.textContent = text;
    return element;
  };
  // Only release builds have prerendered worksheets.
  const worksheetScript = page.getElementById('worksheet')?.getAttribute('src');
  head.querySelectorAll('script, link, base, meta[http-equiv], meta[property], meta[name^=twitter]').forEach((tag) => tag.remove());
  // There is no download to wait for, so the prerendered page isn't needed.
  page.getElementById('first')?.remove();
  page.querySelectorAll('noscript').forEach((fallback) => fallback.replaceWith(...fallback.childNodes));
  // The base URL only serves to point links at the original site.
  head.prepend(create('base', { href: document.baseURI }));
  head.prepend(create('meta', { 'http-equiv': 'Content-Security-Policy', content: CONTENT_SECURITY_POLICY }));
  head.prepend(create('meta', { charset: 'utf-8' }));
  head.append(create('link', { rel: 'license', href: 'assets/NOTICES.txt' }));
  head.append(create('style', {}, await inlineFonts(await fetchText(SITE.style))));
  head.append(create('script', { type: 'importmap' }, JSON.stringify({ imports: await inlineModules() })));
  if (slugs.length > 1) page.title = `${title} · Faultline`;
  const courseMap = page.getElementById('course');
  courseMap.textContent = filterCourseMap(courseMap.textContent, slugs);

  const files = {};
  const lessons = [];
  for (const path of slugs.map((slug) => `lesson/${slug}/lesson.json`)) {
    lessons.push(customLesson ?? (await fetchText(path)));
    files[path] = toBase64(await compress('gzip', lessons.at(-1)));
  }
  for (const path of requiredChunks(lessons)) {
    files[path] = toBase64(await compress('gzip', await (await fetchFile(path)).arrayBuffer()));
  }
  // A handout keeps the language of the page that exported it.
  const { lang } = document.documentElement;
  const translatedTitles = {};
  if (lang !== 'en') {
    page.documentElement.lang = lang;
    const catalogPath = `locales/${lang}.mo`;
    files[catalogPath] = toBase64(await compress('gzip', await (await fetchFile(catalogPath)).arrayBuffer()));
    for (const path of customLesson ? [] : slugs.map((slug) => `lesson/${slug}/lesson.${lang}.json`)) {
      // Not every lesson is translated.
      const json = await fetchText(path).catch(() => '');
      if (!json) continue;
      files[path] = toBase64(await compress('gzip', json));
      const lesson = JSON.parse(json);
      translatedTitles[lesson.slug] = lesson.title;
    }
  }
  if (worksheetScript) {
    head.append(create('script', { id: 'worksheet' }, await fetchText(worksheetScript)));
    for (const path of slugs.map((slug) => `lesson/${slug}/worksheet.html`)) {
      // Worksheets aren't cached for offline use. Without one, the handout can only print once the app has
      // started.
      const html = await fetchText(path).catch(() => '');
      // The handout already has the stylesheet.
      files[path] = toBase64(await compress('gzip', html.replace(/<style[^]*<\/style>/, '')));
    }
  }
  body.append(create('script', { type: 'application/json', id: 'packed' }, JSON.stringify(files)));
  const isCustom = Boolean(customLesson);
  const settings = JSON.stringify({ slugs, title, translatedTitles, wasmPath: SITE.program, isCustom }).replaceAll('<', '\\u003c');
  const entryPoint = `import init from "${SITE.script}";
import * as failure from "${SITE.scripts.find((name) => name.startsWith('failure-'))}";
import { trackVisit } from "${SITE.scripts.find((name) => name.startsWith('visit-'))}";
trackVisit(async () => failure);
(${bootstrap})(init, failure, ${settings});`;
  body.append(create('script', { type: 'module' }, entryPoint));
  return `<!doctype html>\n${page.documentElement.outerHTML}\n`;
}

/** Replaces the static text of the custom lesson page with the lesson's own. */
function describeCustomLesson(page, { title, summary }) {
  page.title = `${title} · Faultline`;
  page.querySelector('meta[name=description]').content = summary;
  page.querySelector('#prose h1').textContent = title;
  page.querySelector('#prose p').textContent = summary;
  // The lesson isn't part of the course, even if it kept the slug of the one it was copied from.
  page.getElementById('course').textContent = '';
}

/**
 * Returns an import map of the app's scripts as data URLs. Those can't use relative imports, so they get bare
 * names.
 */
async function inlineModules() {
  const imports = {};
  for (const name of SITE.scripts) {
    let source = await fetchText(name);
    for (const dependency of SITE.scripts) source = source.replaceAll(`./${dependency}`, dependency);
    source = source.replaceAll('import.meta.url', 'document.baseURI');
    imports[name] = `data:text/javascript;base64,${toBase64(new TextEncoder().encode(source))}`;
  }
  return imports;
}

/** Replaces the font URLs in a stylesheet with data URLs. */
async function inlineFonts(css) {
  for (const [path] of css.matchAll(/assets\/fonts\/[\w-]+\.woff2/g)) {
    const bytes = new Uint8Array(await (await fetchFile(path)).arrayBuffer());
    css = css.replace(path, `data:font/woff2;base64,${toBase64(bytes)}`);
  }
  return css;
}

/** Returns the names of all WebAssembly chunks except those for protocols that the lessons don't use. */
function requiredChunks(lessons) {
  const used = lessons.flatMap((json) => [...json.matchAll(/"protocol":"([^"]+)"/g)].map(([, slug]) => slug));
  const unused = SITE.protocols.filter((slug) => !used.includes(slug));
  return SITE.programs.filter((name) => !unused.includes(name.replace(/-[0-9a-f]+\.wasm$/, '')));
}

/**
 * Removes all other lessons, and any chapters left empty, from the course outline so that nothing links to
 * them.
 */
function filterCourseMap(map, slugs) {
  const isChapter = (line) => /^\d+ /.test(line);
  const lines = map.split('\n').filter((line) => isChapter(line) || slugs.includes(line.split(' ')[0]));
  return lines.filter((line, index) => !isChapter(line) || /^\D/.test(lines[index + 1] ?? '')).join('\n');
}

async function fetchFile(path) {
  const response = await fetch(new URL(path, document.baseURI));
  if (!response.ok) throw new Error(`${path}: HTTP ${response.status}`);
  return response;
}

const fetchText = async (path) => (await fetchFile(path)).text();

async function compress(format, data) {
  const stream = new Blob([data]).stream().pipeThrough(new CompressionStream(format));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

function toBase64(bytes) {
  // Convert in slices, because a call can only take a limited number of arguments.
  let binary = '';
  for (let offset = 0; offset < bytes.length; offset += 8192) binary += String.fromCharCode(...bytes.subarray(offset, offset + 8192));
  return btoa(binary);
}
