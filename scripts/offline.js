// The service worker, which makes every visited page available offline.
//
// The build prepends two constants: `SITE` lists the app's files, and `CACHE_VERSION` is a hash that identifies
// this version of the site. Each version has its own cache with a full copy of the app. Pages are
// network-first, so online visitors never see a stale lesson. A page and its lesson data always come from the
// same source, so the app never reads a lesson from another version. A new version fills its cache alongside
// the old one and takes over once the old pages are closed.

// Other sites on the same origin may have caches too.
const CACHE_PREFIX = `faultline ${registration.scope} `;
const CACHE_NAME = CACHE_PREFIX + CACHE_VERSION;
const resolve = (path) => new URL(path, registration.scope).href;
const appFiles = SITE.files.map(resolve);
const catalogs = SITE.catalogs.map(resolve);
const labChunks = SITE.lab.map(resolve);
const modules = [...SITE.modules.map(resolve), ...labChunks];
/** The modules are large, so each is cached only once it's used, or along with a page that needs it. */
const MODULES_BY_SECTION = { 'author/': ['editor-markdown'], 'lab/': ['editor-javascript', 'quickjs'] };
/** Responses for the lesson data of recently requested pages, by URL. */
const pendingLessons = new Map();

addEventListener('install', (event) => event.waitUntil(precache()));
addEventListener('activate', (event) => event.waitUntil(deleteOldCaches()));
addEventListener('fetch', (event) => {
  const { request } = event;
  const url = stripQueryAndFragment(request.url);
  if (request.method !== 'GET' || !url.startsWith(registration.scope)) return;
  if (request.mode === 'navigate') event.respondWith(servePage(event, url));
  else if (appFiles.includes(url) || modules.includes(url)) event.respondWith(serveModule(url));
  else if (/\/solutions-\w+\.bin$/.test(url)) event.respondWith(serveModule(url));
  else if (url.endsWith('/lesson.json')) event.respondWith(serveLesson(url));
  else if (catalogs.includes(url) || /\/lesson\.[\w-]+\.json$/.test(url)) event.respondWith(serveUnhashed(event, url));
  else if (/\/picture[\w.-]*\.svg$/.test(url)) event.respondWith(serveUnhashed(event, url, new Response()));
});

const stripQueryAndFragment = (url) => url.replace(/[?#].*/, '');
const fromCache = async (url) => (await caches.open(CACHE_NAME)).match(url);
const fromNetwork = (url) => fetch(url, { cache: 'no-cache', redirect: 'manual' });

/** Returns the URL of the lesson data that a page loads, if any. */
function lessonUrlFor(pageUrl) {
  const [, protocol] = /\/(?:sandbox|embed\/free)\/(?!lab\/)([^/]+)\/$/.exec(pageUrl) ?? [];
  if (protocol) return resolve(`sandbox/${protocol}/lesson.json`);
  const [, directory] = /\/((?:puzzles|incidents)\/[^/]+)\/$/.exec(pageUrl) ?? [];
  if (directory) return resolve(`${directory}/lesson.json`);
  const [, slug] = /\/(?:lesson|embed)\/(?!design\/)([^/]+)\/$/.exec(pageUrl) ?? [];
  return slug && resolve(`lesson/${slug}/lesson.json`);
}

async function servePage(event, url) {
  const lessonUrl = lessonUrlFor(url);
  try {
    const response = await fromNetwork(url);
    if (response.ok) {
      if (lessonUrl) pendingLessons.set(lessonUrl, fromNetwork(lessonUrl));
      event.waitUntil(cachePage(url, response.clone(), pendingLessons.get(lessonUrl)));
    }
    return response;
  } catch {
    if (lessonUrl) pendingLessons.set(lessonUrl, fromCache(lessonUrl));
    return (await fromCache(url)) ?? offlinePage();
  }
}

async function serveLesson(url) {
  const pending = await Promise.resolve(pendingLessons.get(url)).catch(() => undefined);
  pendingLessons.delete(url);
  return pending?.clone() ?? fromNetwork(url).catch(async () => (await fromCache(url)) ?? Response.error());
}

/** Serves a file of the app, a module or a lesson's solutions. Their names are hashed, so they are cache-first. */
async function serveModule(url) {
  const cached = await fromCache(url);
  if (cached) return cached;
  const response = await fetch(url);
  // The module still works if the cache is full.
  if (response.ok) await (await caches.open(CACHE_NAME)).put(url, response.clone()).catch(() => {});
  return response;
}

/** Returns the URLs of the modules that a page imports. */
function modulesFor(pageUrl) {
  const [, names = []] = Object.entries(MODULES_BY_SECTION).find(([path]) => pageUrl.startsWith(resolve(path))) ?? [];
  const imported = modules.filter((url) => names.some((name) => url.startsWith(resolve(`modules/${name}-`))));
  return pageUrl.startsWith(resolve('lab/')) ? [...imported, ...labChunks] : imported;
}

/** Serves a message catalog, a translated lesson or a card's picture. Their names aren't hashed, so they are network-first. */
async function serveUnhashed(event, url, fallback = Response.error()) {
  try {
    const response = await fromNetwork(url);
    // Catalogs are precached, and must keep matching this version of the app.
    if (response.ok && !catalogs.includes(url)) {
      const copy = response.clone();
      event.waitUntil(caches.open(CACHE_NAME).then((cache) => cache.put(url, copy)));
    }
    return response;
  } catch {
    return (await fromCache(url)) ?? fallback;
  }
}

/**
 * Caches a page with its lesson data and modules, unless they belong to a newer version, whose own worker will
 * cache them.
 */
async function cachePage(url, page, pendingLesson) {
  const lesson = pendingLesson && (await pendingLesson).clone();
  const cache = await caches.open(CACHE_NAME);
  if (!(await page.clone().text()).includes(SITE.start) || (lesson && !lesson.ok)) return;
  if (lesson) await cache.put(lessonUrlFor(url), lesson);
  await Promise.all(modulesFor(url).map(serveModule));
  await cache.put(url, page);
}

/** Caches the app, the home page, all open pages, and every page that an older version had cached. */
async function precache() {
  const cache = await caches.open(CACHE_NAME);
  // To save data, each file is cached when it's first used instead.
  const files = navigator.connection?.saveData ? [] : appFiles;
  // One at a time, which leaves most of a slow connection to the open page.
  for (const url of files) await cache.put(url, (await caches.match(url)) ?? (await fetchOrThrow(url)));
  await cache.addAll(catalogs.map((url) => new Request(url, { cache: 'no-cache' })));
  const windows = await clients.matchAll({ type: 'window', includeUncontrolled: true });
  const pages = new Set([registration.scope, ...windows.map((client) => stripQueryAndFragment(client.url))]);
  for (const name of await cacheNames()) {
    for (const { url } of await (await caches.open(name)).keys()) if (url.endsWith('/')) pages.add(url);
  }
  for (const url of pages) {
    const lessonUrl = lessonUrlFor(url);
    const response = await fromNetwork(url);
    if (response.ok) await cachePage(url, response, lessonUrl && fromNetwork(lessonUrl));
  }
}

async function fetchOrThrow(url) {
  const response = await fetch(url, { priority: 'low' });
  if (!response.ok) throw new Error(`${url}: HTTP ${response.status}`);
  return response;
}

const cacheNames = async () => (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX));

async function deleteOldCaches() {
  const oldNames = (await cacheNames()).filter((name) => name !== CACHE_NAME);
  await Promise.all(oldNames.map((name) => caches.delete(name)));
}

/** The text of the offline page. `{home}` is the URL of the home page. */
const OFFLINE_TEXT = {
  en: {
    title: 'You’re offline',
    body: 'This page isn’t saved on this device yet. Lessons that you’ve already opened still work: see <a href="{home}">all lessons</a>.',
  },
  es: {
    title: 'No tienes conexión',
    body: 'Esta página aún no está guardada en este dispositivo. Las lecciones que ya abriste siguen funcionando: consulta <a href="{home}">todas las lecciones</a>.',
  },
};

function offlinePage() {
  // A service worker can't read the saved language, so this follows the browser's.
  const lang = navigator.languages.map((tag) => tag.split('-')[0]).find((tag) => tag in OFFLINE_TEXT) ?? 'en';
  const { title, body } = OFFLINE_TEXT[lang];
  const html = `<!doctype html><html lang="${lang}"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title}</title><body style="font:17px system-ui;margin:15vh auto;max-width:30em;padding:0 20px">
<h1>${title}</h1><p>${body.replace('{home}', registration.scope)}</p></body></html>`;
  return new Response(html, { status: 503, headers: { 'Content-Type': 'text/html; charset=utf-8' } });
}
