// Presentation mode and slide decks. That the two keys get through every lesson is tested natively, in
// crates/player/src/tests/remote.rs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { CourseServer, embeddingExamples } from '../pages/course';
import { expect, test } from '../pages/fixtures';

test.use({ viewport: { width: 1024, height: 768 }, colorScheme: 'dark' });

/** Presses a key until `isDone` returns `true`, which must take fewer than `limit` presses. */
async function pressUntil(page: Page, key: string, limit: number, isDone: () => Promise<boolean>) {
  for (let presses = 0; !(await isDone()); presses++) {
    expect(presses, `presses of ${key}`).toBeLessThan(limit);
    await page.keyboard.press(key);
  }
}

test('a remote presents a whole lesson without showing or changing saved progress', { tag: '@core' }, async ({ page, player }) => {
  await player.openLesson('message-loss');
  await player.lesson.locator('.answer').first().click();
  const savedProgress = () => page.evaluate(() => localStorage.getItem('faultline.progress'));
  const progress = await savedProgress();
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Present').click();

  const answers = player.lesson.getByRole('button', { name: /^[A-D]\. / });
  await expect(answers).toHaveCount(3);
  await expect(page).toHaveURL(/\?present=1&step=1$/);
  await expect(page.locator('.pane-stage')).toHaveCSS('background-color', 'rgb(255, 255, 255)');
  const labelHeights = await page.locator('.picture text:not(:empty)').evaluateAll((labels) => labels.map((it) => it.getBoundingClientRect().height));
  expect(Math.min(...labelHeights), 'the smallest label on the stage').toBeGreaterThanOrEqual(20);

  const start = await player.digest();
  await page.keyboard.press('b');
  await expect(answers.nth(1)).toHaveAttribute('aria-pressed', 'true');
  expect([(await player.status()).phase, await player.digest()], 'a vote reveals nothing').toEqual(['ask', start]);
  const correct = player.lesson.getByRole('button', { name: /, right$/ });
  await pressUntil(page, 'PageDown', 2, () => correct.isVisible());
  await page.keyboard.press('PageUp');
  await expect(correct).toHaveCount(0);
  expect(await player.digest()).toBe(start);

  await page.keyboard.press('q');
  const code = page.getByRole('region', { name: 'QR code' });
  await expect(code.getByRole('img')).toHaveAccessibleName(/\/lesson\/message-loss\/\?step=1$/);
  await page.keyboard.press('PageDown');
  await expect(code).toHaveCount(0);

  const headings = new Set<string>();
  await pressUntil(page, 'PageDown', 100, async () => {
    const { heading, overflow } = await page.locator('.lesson-page').evaluate((text) => ({
      heading: text.querySelector('h1')!.textContent!,
      overflow: text.scrollHeight - text.clientHeight,
    }));
    expect(overflow, `text that doesn't fit in "${heading}"`).toBeLessThanOrEqual(1);
    return headings.add(heading).has('Try it on your phone');
  });
  const { steps, takeaway } = await player.fetchLesson('message-loss');
  const titles = steps.map((step) => step.title);
  expect([...headings]).toEqual(expect.arrayContaining([...titles, takeaway, 'Question 5 of 5']));
  expect(await savedProgress()).toBe(progress);

  await page.getByRole('button', { name: 'Stop presenting' }).click();
  await expect(page.getByText('Lesson complete')).toBeVisible();
});

test('a presentation skips the experiments and goes on to the next lesson', async ({ page, player }) => {
  const [skip, next] = [page.getByRole('button', { name: 'Skip experiments' }), page.getByRole('link', { name: 'Next lesson' })];
  const heading = player.lesson.getByRole('heading', { level: 1 });
  await player.openEmbed('raft-elections', '?present=1&step=end&hide=share');
  await pressUntil(page, 'PageDown', 5, () => skip.isVisible());
  await expect(next).toHaveCount(0);

  await player.openEmbed('raft-elections', '?present=1&step=end&hide=hints');
  await expect(next).toHaveAttribute('href', 'embed/raft-logs/?present=1&hide=hints');

  await player.openLesson('raft-elections', '?present=1&step=end');
  await pressUntil(page, 'PageDown', 5, () => skip.isVisible());
  await skip.press('Enter');
  await expect(heading).toHaveText(/^Question 1 of/);
  await expect(skip).toHaveCount(0);
  await next.press('Enter');
  await expect(page).toHaveURL(/\/lesson\/raft-logs\/\?present=1&step=1$/);
});

// The frame check only holds for a presentation if the style sheet agrees with `Canvas::lesson`.
for (const [width, height, slug, step, size] of [[1024, 768, 'raft-elections', 1, '430 496'], [1920, 1080, 'queueing', 3, '643 372']] as const) {
  test(`at ${width}x${height}, the picture has the size that the frame check assumes`, async ({ page, player }) => {
    await page.setViewportSize({ width, height });
    await player.openLesson(slug, `?present=1&step=${step}`);
    await expect(page.locator('.picture')).toHaveAttribute('viewBox', `0 0 ${size}`);
  });
}

test('a remote goes through the dares of a sandbox', async ({ page, player }) => {
  await page.goto('sandbox/raft/?present=1');
  await player.ready();
  await expect(player.tool('Crash server')).toBeVisible();
  await player.button(/^Dares/).click();
  const dares = await page.locator('.dares .goal-text').allTextContents();
  for (const [key, dare] of [['PageDown', 0], ['PageDown', 1], ['PageUp', 0]] as const) {
    await page.keyboard.press(key);
    await expect(player.caption).toContainText(dares[dare]);
  }
  await page.keyboard.press('PageUp');
  await expect(player.button('Your turn')).toHaveCount(0);
  await page.getByRole('button', { name: 'Stop presenting' }).click();
  await expect(player.button('Share')).toBeVisible();
});

test('the stage-only embed of an ordering exercise plays its run and then solves it', async ({ page, player }) => {
  await player.openEmbed('linearizability', '?show=stage');
  await player.press('Play');
  await expect(page.getByRole('button', { name: / from Ana to / }).first()).toBeVisible();
  await pressUntil(page, 'PageDown', 1, async () => (await page.locator('.picture').count()) === 0);
  await expect(page.locator('.order-feedback')).toContainText('Bo read 0–0, but');
  await player.press('Play');
  await expect(page.getByText('This order explains every response.')).toBeVisible();
});

test('the documented slides work in a reveal.js deck', async ({ page, baseURL }) => {
  const examples = embeddingExamples(baseURL!);
  const slides = examples.find(({ text }) => text.startsWith('<section>'))!.text;
  const setup = examples.find(({ text }) => text.startsWith('Reveal.initialize'))!.text;
  const reveal = (name: string) => readFileSync(join(import.meta.dirname, '..', 'node_modules', 'reveal.js', 'dist', name), 'utf8');
  const course = await CourseServer.open();
  await course.show(page, `
    <style>${reveal('reveal.css')}</style>
    <div class="reveal"><div class="slides"><section>First</section>${slides}<section>Last</section></div></div>
    <script>${reveal('reveal.js')}</script>
    <script>${setup}</script>`);
  const slide = () => page.evaluate<number>('Reveal.getIndices().h');
  const [diagram, lesson] = [page.frameLocator('[title=Paxos]'), page.frameLocator('[title="Message loss"]')];
  const transport = (name: string) => diagram.getByRole('button', { name, exact: true, includeHidden: true });
  const turn = async (key: string, expected: number) => {
    await page.keyboard.press(key);
    await expect.poll(slide, { message: key }).toBe(expected);
  };
  await expect(diagram.locator('.picture .node').first()).toBeAttached();
  await expect(lesson.locator('.ballot')).toBeAttached();

  await turn('PageDown', 1);
  await turn('PageUp', 0);
  await turn('PageDown', 1);
  await turn('PageDown', 1);
  await expect(transport('Pause')).toBeAttached();
  // N is reveal.js's key for the next slide, and means nothing to the embed.
  await turn('n', 2);
  await expect(transport('Play'), 'the embed pauses when its slide is left').toBeAttached();
  const timeline = diagram.locator('.rail input');
  expect(Number(await timeline.inputValue())).toBeLessThan(Number(await timeline.getAttribute('max')));

  await turn('PageDown', 2);
  await expect(lesson.locator('#go')).not.toHaveText('Reveal');
  await turn('PageUp', 2);
  await turn('PageUp', 1);

  // After a click, the keys still reach the deck once the embed has nothing more to show.
  await diagram.locator('.stage-field').click({ position: { x: 5, y: 5 } });
  await pressUntil(page, 'PageDown', 20, async () => (await slide()) === 2);
  await expect(transport('Play')).toBeAttached();
  course.close();
});
