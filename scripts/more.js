// Scrolls a lesson's text when "Keep reading" is tapped. This isn't left to the app, so that every answer can be
// reached before it has loaded.
if (globalThis.document) {
  addEventListener('click', ({ target }) => {
    const page = target.closest('.lesson-more')?.parentElement.querySelector('.lesson-page');
    page?.scrollBy({ top: Math.max(page.clientHeight - 70, page.clientHeight * 0.6), behavior: matchMedia('(prefers-reduced-motion)').matches ? 'auto' : 'smooth' });
  });
}
