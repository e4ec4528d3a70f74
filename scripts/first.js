// Runs before the first paint, while the program is on its way: shows the page as it begins, which
// the build has drawn into the document, and keeps what is tapped meanwhile, as selectors (see src/first.rs).
{
  const page = document.documentElement;
  const kept = (key) => {
    try {
      return localStorage.getItem(key);
    } catch {
      return null;
    }
  };
  const theme = kept('faultline-theme');
  if (theme === 'light' || theme === 'dark') page.dataset.theme = theme;

  const slug = page.dataset.page.split(':')[1];
  const begun = () => {
    try {
      const lessons = JSON.parse(kept('faultline.progress'))?.lessons ?? {};
      return slug ? slug in lessons : Object.keys(lessons).length > 0;
    } catch {
      return true;
    }
  };
  // Whoever comes back, or by an address that asks for more, begins elsewhere.
  if (!location.search && !location.hash && kept('faultline.details') !== 'open' && !begun()) page.classList.add('first');

  const nodes = [];
  addEventListener('click', ({ target }) => {
    const button = target.closest('#first .app [class] > button, #first .takes > .handle');
    const first = button?.closest('#first');
    if (!first || first.querySelector('.answer.mine, [role=alert]')) return;
    const { children, classList } = button.parentElement;
    const selector = button.id ? `#${button.id}` : `.${classList[0]} > :nth-child(${[...children].indexOf(button) + 1})`;
    // Each tap on a node asks it for something. Of the buttons the last one counts, and an answer is final.
    if (button.matches('.handle')) nodes.push(selector);
    first.dataset.tapped = [...nodes, ...(button.matches('.handle') ? [] : [selector])].join();
    if (button.matches('.answer')) {
      button.classList.add('mine');
      button.setAttribute('aria-pressed', 'true');
      for (const answer of first.querySelectorAll('.answer')) answer.disabled = true;
      // The page looks as it will while the run plays, with the answer still under the finger.
      const { top } = button.getBoundingClientRect();
      first.querySelector('.lesson').dataset.phase = 'watch';
      first.querySelector('.lesson-page').scrollBy({ top: button.getBoundingClientRect().top - top, behavior: 'instant' });
    }
    first.querySelector('.lesson-foot').innerHTML = '<p class="go soft starting" role="status">Starting…</p>';
  });
  addEventListener('error', ({ target }) => {
    // A script has not come, or has thrown because the program has not.
    const foot = (target === window || target instanceof HTMLScriptElement) && document.querySelector('#first .lesson-foot');
    if (!foot) return;
    foot.innerHTML = '<p role="alert">The program could not be loaded. <a>Try again</a></p>';
    // An empty address would lead to the site's top, which is the document's base.
    foot.querySelector('a').href = location.href;
  }, true);
}
