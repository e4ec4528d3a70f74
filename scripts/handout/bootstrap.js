// The entry point of a standalone handout. Its source text is copied into the handout, so it can't refer to
// anything else in this directory.

/** Starts the app with the lesson named in the URL. `failure` is the module scripts/failure.js. */
async function bootstrap(init, failure, { slugs, title, translatedTitles, wasmPath, isCustom }) {
  const files = JSON.parse(document.getElementById('packed').textContent);
  const siteUrl = document.baseURI;
  const sitePath = (url) => new URL(url, siteUrl).href.replace(siteUrl, '').replace(/[?#].*/, '');
  const unpack = (path) => {
    const bytes = Uint8Array.from(atob(files[path]), (char) => char.charCodeAt(0));
    const headers = { 'Content-Type': path.endsWith('.wasm') ? 'application/wasm' : 'application/json' };
    return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')), { headers });
  };
  // Serve all of the app's requests from the inlined files.
  globalThis.fetch = async (request) => {
    const path = sitePath(request.url ?? request);
    return path in files ? unpack(path) : new Response('', { status: 404 });
  };
  // Learners who share a browser also share its localStorage, so in an LMS the SCORM session stores the
  // progress.
  let scormStorage;
  try {
    scormStorage = parent.faultlineScormStorage;
  } catch {
    // The parent is a cross-origin page.
  }
  if (scormStorage) Object.defineProperty(globalThis, 'localStorage', { value: scormStorage });

  addEventListener('click', (event) => {
    const link = event.target.closest?.('a[href]');
    if (!link || link.hasAttribute('download') || event.defaultPrevented) return;
    const [, slug] = /^lesson\/([^/]+)\/$/.exec(sitePath(link.href)) ?? [];
    if (slugs.includes(slug) || (sitePath(link.href) === '' && slugs.length > 1)) {
      event.preventDefault();
      const mode = new URL(link.href).searchParams.has('present') ? '&present=1' : '';
      location.search = slug ? `?lesson=${slug}${mode}` : '';
    } else {
      // Everything else is on the original site.
      link.target = '_blank';
      link.rel = 'noopener';
    }
  });

  const requested = new URLSearchParams(location.search).get('lesson');
  const slug = slugs.includes(requested) ? requested : slugs[0];
  if (slugs.length > 1 && slug !== requested) {
    showIndex();
    if (!(await failure.supportsWebAssembly())) failure.showFailure('unsupported');
    return;
  }
  document.documentElement.dataset.page = `lesson:${slug}`;
  // A shared link points to the lesson's page on the site, and a custom lesson has none.
  if (isCustom && !location.search) history.replaceState(null, '', new URL('?hide=share', location.href));
  // The static text describes the first lesson only.
  if (slug !== slugs[0]) document.getElementById('prose').hidden = true;
  // A single-lesson SCORM package has no index to link to.
  if (scormStorage && slugs.length === 1) {
    document.head.insertAdjacentHTML('beforeend', '<style>[href="./"]{display:none!important}</style>');
  }
  try {
    const worksheet = document.getElementById('worksheet');
    if (worksheet) worksheet.dataset.html = await unpack(`lesson/${slug}/worksheet.html`).text();
    await init({ module_or_path: wasmPath });
  } catch (error) {
    await failure.reportStartFailure(error);
  }

  /** Lists the lessons and marks the completed ones. */
  function showIndex() {
    let progress = {};
    try {
      progress = JSON.parse(localStorage.getItem('faultline.progress')).lessons;
    } catch {
      // There is no progress yet, or storage is blocked.
    }
    // Use the styles of a text-only page.
    document.documentElement.dataset.page = 'glossary';
    const [heading, list] = [document.createElement('h1'), document.createElement('ol')];
    heading.textContent = title;
    const done = document.documentElement.lang === 'es' ? 'completada' : 'done';
    for (const line of document.getElementById('course').textContent.split('\n')) {
      const [, slug, minutes, name] = /^(\S+) (\d+) \S+ (.*?)( \||$)/.exec(line) ?? [];
      if (!slugs.includes(slug)) continue;
      const [item, link] = [document.createElement('li'), document.createElement('a')];
      link.href = `lesson/${slug}/`;
      link.textContent = translatedTitles[slug] ?? name;
      item.append(link, progress[slug]?.completed ? ` ✓ ${done}` : ` (${minutes} min)`);
      list.append(item);
    }
    document.getElementById('prose').replaceChildren(heading, list);
  }
}
