// Runs before the first paint. Shows the prerendered page (`#first`) while the WebAssembly module downloads,
// and records clicks and the focus on it as CSS selectors for src/ui/prerender.rs to replay.
{
  const root = document.documentElement;
  const readStorage = (key) => {
    try {
      return localStorage.getItem(key);
    } catch {
      return null;
    }
  };
  const theme = readStorage('faultline-theme');
  if (theme === 'light' || theme === 'dark') root.dataset.theme = theme;
  // src/ui/layout.rs takes these classes over.
  for (const [name, query] of [
    ['compact', '(width < 700px), (height < 620px), (width < 1200px) and (height < 700px), (width < 1100px) and (height >= 1000px)'],
    ['one-column', '(width < 700px) and (height >= 480px), (width < 560px)'],
  ]) {
    const media = matchMedia(query);
    root.classList.toggle(name, media.matches);
    media.onchange = () => root.matches('.first') && root.classList.toggle(name, media.matches);
  }

  const slug = root.dataset.page.split(':')[1];
  const hasProgress = () => {
    try {
      const { lessons = {}, path } = JSON.parse(readStorage('faultline.progress')) ?? {};
      return slug ? slug in lessons : Object.keys(lessons).length > 0 || Boolean(path);
    } catch {
      return true;
    }
  };
  const isEnglish = (readStorage('faultline.language') ?? 'en') === 'en';
  // The prerendered page is only accurate for a first visit in English with no URL parameters. After a
  // crash, visit.js has left a record in the history entry.
  const isPlainVisit = !location.search && !location.hash && !history.state?.faultline;
  if (isEnglish && isPlainVisit && !hasProgress()) {
    root.classList.add('first');
  }

  const selectorOf = (element) => {
    const { children, classList } = element.parentElement;
    return element.id ? `#${element.id}` : `.${classList[0]} > :nth-child(${[...children].indexOf(element) + 1})`;
  };
  addEventListener('focusin', ({ target }) => target.closest?.('#first')?.setAttribute('data-focused', selectorOf(target)));
  // As in the app, Enter presses the main button unless a control has the focus.
  addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && !event.target.closest('a, button, summary')) document.querySelector('.first #first #go')?.click();
  });

  const nodeClicks = [];
  addEventListener('click', ({ target }) => {
    const button = target.closest('#first .app [class] > button, #first .takes > .handle, #first [id^=handle-]');
    const prerendered = button?.closest('#first');
    if (!prerendered || prerendered.querySelector('.answer.mine, [role=alert]')) return;
    const selector = selectorOf(button);
    // Every click on a node sends a request, so all of them are replayed. For other buttons, only the last
    // click is replayed. An answer is final.
    if (button.matches('.handle')) nodeClicks.push(selector);
    prerendered.dataset.tapped = [...nodeClicks, ...(button.matches('.handle') ? [] : [selector])].join();
    if (button.matches('.answer')) {
      button.classList.add('mine');
      button.setAttribute('aria-pressed', 'true');
      for (const answer of prerendered.querySelectorAll('.answer')) answer.disabled = true;
    }
    const footer = prerendered.querySelector('.lesson-foot');
    footer.className = 'lesson-foot loading';
    footer.innerHTML = '<p class="go soft starting" role="status">Starting…</p>';
  });
  // A script failed to load or threw. This also covers network failures that keep failure.js from loading.
  addEventListener('error', ({ target }) => {
    const footer = (target === window || target instanceof HTMLScriptElement) && document.querySelector('#first .lesson-foot');
    if (!footer) return;
    footer.className = 'lesson-foot';
    footer.innerHTML = '<p role="alert">The lesson couldn’t be loaded. <a>Try again</a></p>';
    // An empty href would resolve to the document's base URL, which is the home page.
    footer.querySelector('a').href = location.href;
  }, true);
}
