// The app keeps working when a browser's page translator replaces its text nodes.
import type { Page } from '@playwright/test';
import { expect, test } from '../pages/fixtures';

/** Mimics Google Translate by replacing each text node with nested <font> elements and different text. */
function translate(page: Page) {
  return page.evaluate(() => {
    const translateTree = (root: Node | null) => {
      const walker = document.createTreeWalker(root ?? document.body, NodeFilter.SHOW_TEXT);
      const texts: Text[] = [];
      while (walker.nextNode()) texts.push(walker.currentNode as Text);
      for (const text of texts) {
        const parent = text.parentElement;
        if (!/\p{L}/u.test(text.data) || parent?.closest('font, svg, script, style, textarea, [translate=no]')) continue;
        const [outer, inner] = [document.createElement('font'), document.createElement('font')];
        inner.textContent = `${text.data}~`;
        outer.append(inner);
        text.replaceWith(outer);
      }
    };
    new MutationObserver((mutations) => {
      for (const { target } of mutations) if (target.isConnected) translateTree(target.nodeType === Node.TEXT_NODE ? target.parentNode : target);
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
    translateTree(document.body);
  });
}

for (const slug of ['message-loss', 'last-writer-wins']) {
  test(`${slug} plays to its end under a page translator`, async ({ page, player }) => {
    const lesson = await (await page.request.get(`lesson/${slug}/lesson.json`)).json();
    await player.openLesson(slug);
    await translate(page);
    if (lesson.steps[0].prediction) {
      await player.lesson.locator('.answer').first().click();
      await player.skipToOutcome();
      await expect(player.primaryButton).toHaveText('Next~');
    }
    const { steps } = await player.status();
    for (const { title } of lesson.steps.slice(0, steps)) {
      await expect(player.lesson.getByRole('heading', { level: 1 })).toHaveText(`${title}~`);
      await player.skipToOutcome();
      await page.keyboard.press('Shift+ArrowRight');
    }
    await expect(player.primaryButton).toHaveText('Take the quiz~');
  });
}
