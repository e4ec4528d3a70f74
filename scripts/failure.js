// Explains why the app couldn't start, has restarted or is outdated. Pages load this module only after a failure.
//
// The app's message catalog is unavailable at this point, so the translations are in this file.

const MESSAGES = {
  en: {
    unsupported: {
      title: 'Faultline needs WebAssembly',
      summary: 'The simulations run on WebAssembly, which is turned off or blocked here.',
      remedies: [
        'In Lockdown Mode on an iPhone, iPad or Mac: open Safari’s settings for this website and turn off Lockdown Mode for it.',
        'Otherwise, allow WebAssembly in your browser’s security settings, or use an up-to-date Chrome, Edge, Firefox or Safari.',
        'If you host this page, add \'wasm-unsafe-eval\' to script-src in your Content Security Policy.',
      ],
    },
    failed: {
      title: 'Faultline couldn’t start',
      summary: 'Check your connection. If the problem persists, update your browser.',
      retry: 'Try again',
    },
    outdated: { summary: 'Faultline has been updated since this page was opened.', reload: 'Reload the page' },
    restart: 'Faultline ran into an error and restarted. Your work is still here.',
    fresh: 'Faultline ran into another error, so this run starts over. Your progress and drafts are still here.',
  },
  es: {
    unsupported: {
      title: 'Faultline necesita WebAssembly',
      summary: 'Las simulaciones usan WebAssembly, que aquí está desactivado o bloqueado.',
      remedies: [
        'Con el modo de aislamiento en un iPhone, iPad o Mac: abre los ajustes de Safari para este sitio web y desactiva ese modo.',
        'Si no, permite WebAssembly en los ajustes de seguridad del navegador o usa una versión reciente de Chrome, Edge, Firefox o Safari.',
        'Si alojas esta página, añade \'wasm-unsafe-eval\' a script-src en tu Content Security Policy.',
      ],
    },
    failed: {
      title: 'No se pudo iniciar Faultline',
      summary: 'Comprueba tu conexión. Si el problema continúa, actualiza el navegador.',
      retry: 'Reintentar',
    },
    outdated: { summary: 'Faultline se ha actualizado desde que se abrió esta página.', reload: 'Recargar la página' },
    restart: 'Faultline tuvo un error y se reinició. Tu trabajo sigue aquí.',
    fresh: 'Faultline tuvo otro error, así que esta ejecución empieza de nuevo. Tu progreso y tus borradores siguen aquí.',
  },
};

const STYLE = `
  #start-failure { max-width: 39.5em; width: calc(100% - 32px); margin: 16px auto 0; padding: 14px 18px;
    background: var(--note); border: 1px solid var(--note-line); border-radius: var(--radius-card); }
  #start-failure h2 { margin: 0; font-size: 1.25em; }
  #start-failure :is(p, ul) { margin: 6px 0 0; }
  #start-failure ul { padding-left: 1.2em; }
  #start-failure ~ #prose { opacity: 1; animation: none; }`;

const BANNER_STYLE = `
  #restart-notice, #update-notice { position: fixed; z-index: 50; inset: 6px 8px auto; width: fit-content; margin: 0 auto; padding: 8px 14px;
    font: 600 14px/1.25 var(--sans); color: var(--ink); background: var(--note); border: 1px solid var(--note-line);
    border-radius: var(--radius-card); box-shadow: var(--shadow-deep); }
  #restart-notice { pointer-events: none; }
  #update-notice { display: flex; align-items: center; gap: 12px; }
  #update-notice button { flex: none; }
  @media print { #restart-notice, #update-notice { display: none; } }`;
const RESTART_NOTICE_MS = 30_000;

/** Returns whether this page is allowed to compile and run WebAssembly. */
export async function supportsWebAssembly() {
  const emptyModule = new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]);
  try {
    await WebAssembly.instantiate(emptyModule);
    return true;
  } catch {
    return false;
  }
}

/** Shows why the app failed to start. Rethrows `error` unless it was caused by a lack of WebAssembly. */
export async function reportStartFailure(error) {
  // The search worker runs the same start script, and its page handles the error. visit.js handles traps.
  if (!globalThis.document || error?.name === 'RuntimeError') throw error;
  const isBlocked = /wasm-unsafe-eval|Content Security Policy|\bCSP\b|disallowed by embedder/i.test(error?.message);
  if (isBlocked || !(await supportsWebAssembly())) return showFailure('unsupported');
  // A prerendered lesson stays on screen, and first.js reports the error in it.
  if (!document.querySelector('.first #first .lesson-foot')) showFailure('failed');
  throw error;
}

/** Shows the `unsupported` or `failed` notice above the page's static text. */
export function showFailure(kind) {
  const lang = preferredLanguage();
  const { title, summary, remedies, retry } = MESSAGES[lang][kind];
  const notice = create('section', { id: 'start-failure', lang });
  notice.setAttribute('role', 'alert');
  notice.append(create('h2', { textContent: title }), create('p', { textContent: summary }));
  if (remedies) {
    notice.appendChild(create('ul')).append(...remedies.map((textContent) => create('li', { textContent })));
  }
  if (retry) {
    const button = create('button', { className: 'btn', textContent: retry, onclick: () => location.reload() });
    notice.appendChild(create('p')).append(button);
  }
  document.head.append(create('style', { textContent: STYLE }));
  // Replace the prerendered controls, which will never work, with the text meant for readers without
  // JavaScript.
  document.getElementById('first')?.remove();
  document.documentElement.classList.remove('first');
  for (const fallback of document.querySelectorAll('body > noscript')) fallback.outerHTML = fallback.textContent;
  document.body.prepend(notice);
}

/** Shows the `restart` or `fresh` notice over the header, until the learner carries on. */
export function showRestart(kind) {
  const lang = preferredLanguage();
  const notice = showBanner('restart-notice', lang, MESSAGES[lang][kind]);
  const remove = () => notice.remove();
  for (const type of ['pointerdown', 'keydown']) addEventListener(type, remove, { capture: true, once: true });
  setTimeout(remove, RESTART_NOTICE_MS);
}

/** Offers to reload a page whose chunks are gone. Pages of every earlier build call this, so it must keep its name. */
export function offerReload() {
  if (!globalThis.document || document.getElementById('update-notice')) return;
  const lang = preferredLanguage();
  const { summary, reload } = MESSAGES[lang].outdated;
  const notice = showBanner('update-notice', lang, summary);
  notice.append(create('button', { className: 'btn p', textContent: reload, onclick: () => location.reload() }));
}

function showBanner(id, lang, textContent) {
  const notice = create('p', { id, lang, textContent });
  notice.setAttribute('role', 'alert');
  document.head.append(create('style', { textContent: BANNER_STYLE }));
  return document.body.appendChild(notice);
}

/** Picks the language the same way as src/platform/language.rs. */
function preferredLanguage() {
  let language = new URLSearchParams(location.search).get('lang');
  // A handout keeps the language that it was exported in.
  if (document.documentElement.lang !== 'en') language ??= document.documentElement.lang;
  try {
    if (!document.documentElement.dataset.page.startsWith('embed:')) language ??= localStorage.getItem('faultline.language');
  } catch {
    // Storage is blocked.
  }
  return Object.keys(MESSAGES).includes(language) ? language : 'en';
}

function create(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}
