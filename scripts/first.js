// Runs before the first paint, while the program is on its way: shows the page as it begins, which
// the build has drawn into the document, and keeps the answer that is tapped meanwhile (see src/first.rs).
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

  addEventListener('click', ({ target }) => {
    const answer = target.closest('#first .answer, #first #go');
    const first = answer?.closest('#first');
    if (!first || first.dataset.tapped) return;
    const answers = [...first.querySelectorAll('.answer')];
    first.dataset.tapped = answers.indexOf(answer);
    answer.classList.add('mine');
    answer.setAttribute('aria-pressed', 'true');
    for (const other of answers) other.disabled = true;
    // The page looks as it will while the run plays, with the answer still under the finger, and says what it waits for.
    const { top } = answer.getBoundingClientRect();
    first.querySelector('.lesson').dataset.phase = 'watch';
    first.querySelector('.lesson-page').scrollBy({ top: answer.getBoundingClientRect().top - top, behavior: 'instant' });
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
