// Runs before the first paint on pages that don't load the app. Applies the saved theme and language, and lets the
// page's filter box hide the `[data-item]` elements that don't match, along with each `[data-group]` left empty.
{
  try {
    const theme = new URLSearchParams(location.search).get('theme') ?? localStorage.getItem('faultline-theme');
    if (theme === 'light' || theme === 'dark') document.documentElement.dataset.theme = theme;
  } catch {
    // Storage is blocked, so the system's theme applies.
  }

  /** Returns the language in the URL, which is also saved, or else the saved one. See src/platform/language.rs. */
  const chosenLanguage = () => {
    const requested = new URLSearchParams(location.search).get('lang')?.match(/^(en|es)$/)?.[0];
    try {
      if (requested) localStorage.setItem('faultline.language', requested);
      return localStorage.getItem('faultline.language');
    } catch {
      return requested;
    }
  };
  /** Swaps in the page's templates for `language`. See crates/site/src/pages/translated.rs. */
  const translate = (language) => {
    const templates = [...document.querySelectorAll('template[data-for]')].filter(({ lang }) => lang === language);
    const [header, body, footer] = ['.site-head', '#prose', '.site-foot'].map((target) => templates.find(({ dataset }) => dataset.for === target));
    if (!header) return;
    const prose = document.getElementById('prose');
    document.documentElement.lang = language;
    document.querySelector('.site-head').replaceChildren(header.content);
    document.querySelector('.site-foot').replaceChildren(footer.content);
    if (body) {
      document.title = body.dataset.title;
      prose.replaceChildren(body.content);
      // The fragment's target has been replaced, so navigate to it again.
      if (location.hash) location.replace(location.href);
    } else {
      const notice = { className: 'site-notice', lang: language, textContent: header.dataset.notice };
      prose.lang = 'en';
      prose.prepend(Object.assign(document.createElement('p'), notice));
    }
  };
  const language = chosenLanguage();
  if (language && language !== 'en') {
    // Don't let the English show while the page is being parsed.
    document.documentElement.style.opacity = 0;
    addEventListener('DOMContentLoaded', () => {
      document.documentElement.style.opacity = '';
      translate(language);
    });
  }

  /** Fills in the stars on the map of puzzles, and points its button at the first one that hasn't been won. */
  const showStars = () => {
    const campaign = document.querySelector('.campaign');
    if (!campaign) return;
    let saved = {};
    try {
      saved = JSON.parse(localStorage.getItem('faultline.progress')).lessons ?? {};
    } catch {
      // Nothing has been saved, or storage is blocked.
    }
    const cards = [...document.querySelectorAll('[data-puzzle]')];
    const starsOf = (card) => [1, 2, 3].filter((count) => saved[card.dataset.puzzle]?.stars >= count).length;
    const describe = (earned, count) => campaign.dataset.stars.replace('{earned}', earned).replace('{count}', count);
    for (const card of cards) {
      const stars = card.querySelector('.stars');
      stars.dataset.earned = starsOf(card);
      stars.setAttribute('role', 'img');
      stars.setAttribute('aria-label', describe(starsOf(card), 3));
    }
    const total = cards.reduce((sum, card) => sum + starsOf(card), 0);
    const next = cards.find((card) => starsOf(card) === 0) ?? cards.find((card) => starsOf(card) < 3);
    campaign.querySelector('b').textContent = describe(total, 3 * cards.length);
    if (total > 0 && next) {
      const textContent = campaign.dataset.next.replace('{title}', next.querySelector('b').textContent);
      Object.assign(campaign.querySelector('a'), { href: next.href, textContent });
    }
  };
  addEventListener('DOMContentLoaded', showStars);
  // Back can restore the page as it was before the puzzle was played.
  addEventListener('pageshow', showStars);

  /** Forwards a link from when all incidents shared the index's URL. Any incident's page can route a shared run. */
  const forwardToIncident = () => {
    const cards = [...document.querySelectorAll('[data-incident]')];
    const { hash, search } = location;
    const named = cards.find((card) => hash === `#${card.dataset.incident}`);
    if (named) location.replace(named.href + search);
    else if (hash.startsWith('#s=') && cards.length > 0) location.replace(cards.at(-1).href + search + hash);
  };
  addEventListener('DOMContentLoaded', forwardToIncident);
  addEventListener('hashchange', forwardToIncident);

  const fold = (text) => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
  const filter = (box) => {
    const words = fold(box.value).split(/\s+/).filter(Boolean);
    let count = 0;
    for (const item of document.querySelectorAll('[data-item]')) {
      const chapter = item.closest('.syllabus')?.querySelector('h3').textContent ?? '';
      const text = fold(`${chapter} ${item.textContent}`);
      item.hidden = !words.every((word) => text.includes(word));
      if (!item.hidden) count += 1;
    }
    for (const group of document.querySelectorAll('[data-group]')) {
      group.hidden = !group.querySelector('[data-item]:not([hidden])');
    }
    const status = document.querySelector('.filter [role=status]');
    const result = status.dataset[['none', 'one'][count] ?? 'many'].replace('{count}', count);
    status.textContent = words.length > 0 ? result : '';
  };
  addEventListener('input', ({ target }) => target.matches('.filter input') && filter(target));
  // See src/ui/shortcuts.rs.
  const areShortcutsEnabled = () => {
    try {
      return localStorage.getItem('faultline-shortcuts') !== 'off';
    } catch {
      return true;
    }
  };
  addEventListener('keydown', (event) => {
    const box = document.querySelector('.filter input');
    if (!box || event.ctrlKey || event.metaKey) return;
    if (event.key === '/' && event.target !== box && areShortcutsEnabled()) {
      event.preventDefault();
      box.focus();
    } else if (event.key === 'Escape') {
      box.value = '';
      filter(box);
    }
  });
}
