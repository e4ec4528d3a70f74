// The prerendered first step of a lesson can be read and answered before the app has loaded.
import { type Page } from '@playwright/test';
import type { Operation } from '../pages/api';
import { waitForRender, expect, holdRequests, test } from '../pages/fixtures';

const MAIN_BUNDLE = /faultline-app-.*\.wasm$/;
/** The correct answer to the first question of `message-loss`. */
const ANSWER = 'Nothing unusual';

// While the app is held back, nothing uses the files that were preloaded for it.
test.beforeEach(({ errors }) => errors.allow(/preloaded using link preload/));

/** Opens a lesson, and blocks the download of the app until the returned function is called. */
async function openWithoutApp(page: Page, slug: string) {
  const release = await holdRequests(page, MAIN_BUNDLE);
  await page.goto(`lesson/${slug}/`, { waitUntil: 'commit' });
  await expect(page.locator('#first h1')).toBeVisible();
  return release;
}

/** Returns how far the answers and nodes move, in pixels, when the app replaces the prerendered page. */
function measureLayoutShift(page: Page) {
  return page.evaluate(async () => {
    // On a compact page, the answer turns to the card of its result.
    const answers = document.documentElement.matches('.compact') ? '' : '.answer,';
    for (let before: DOMPoint[] = []; ; ) {
      // At the start of a frame, the layout still matches what was last painted.
      await new Promise(requestAnimationFrame);
      const prerendered = document.getElementById('first');
      // The prerendered picture stays on top of the live one while it fades out.
      const elements = [...(prerendered ?? document).querySelectorAll(`${answers} ${prerendered ? '' : '.animating'} .node`)];
      const now = elements.flatMap((element) => {
        const { x, y, width } = element.getBoundingClientRect();
        return width > 0 ? [new DOMPoint(x, y)] : [];
      });
      if (!prerendered) return Math.max(...now.map(({ x, y }, index) => Math.hypot(x - before[index].x, y - before[index].y)));
      before = now;
    }
  });
}

for (const [width, height] of [[1440, 900], [1024, 768], [768, 1024], [390, 844], [412, 780], [360, 640]]) {
  test(`replays an early answer without a layout shift at ${width}×${height}`, async ({ page, player }) => {
    await page.setViewportSize({ width, height });
    const release = await openWithoutApp(page, 'message-loss');
    const answer = player.lesson.getByRole('button', { name: ANSWER, exact: true });
    // A trial click scrolls the answer into view.
    await answer.click({ trial: true });
    const before = (await answer.boundingBox())!;
    await answer.click();
    await expect(answer).toHaveAttribute('aria-pressed', 'true');
    await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
    expect(Math.abs((await answer.boundingBox())!.y - before.y), 'the answer stays under the pointer').toBeLessThan(2);

    const shift = measureLayoutShift(page);
    await waitForRender(page);
    release();
    expect(await shift).toBeLessThan(2);
    await player.ready();
    const sizeError = await page.locator('svg.picture').evaluate((svg: SVGSVGElement) => {
      const { width, height } = svg.viewBox.baseVal;
      // Screens need 390×388, and are scaled down on a smaller stage.
      return Math.hypot(Math.max(390, svg.clientWidth) - width, Math.max(388, svg.clientHeight) - Math.max(388, height));
    });
    expect(sizeError, 'the stage is laid out for its actual size').toBeLessThan(2);
    await player.skipToOutcome();
    await expect(player.lesson.getByRole('button', { name: `${ANSWER}, right` })).toBeVisible();
  });
}

test('nothing moves at the screen size used for prerendering', async ({ page, player }) => {
  const release = await openWithoutApp(page, 'message-loss');
  const answer = player.lesson.getByRole('button', { name: ANSWER, exact: true });
  const boxes = async () => [(await answer.boundingBox())!, (await player.node('Ana').boundingBox())!];
  const before = await boxes();
  await answer.click();
  release();
  await player.ready();
  await waitForRender(page);
  for (const [index, box] of (await boxes()).entries()) {
    expect(Math.abs(box.x - before[index].x)).toBeLessThan(2);
    expect(Math.abs(box.y - before[index].y)).toBeLessThan(2);
  }
});

test('replays every early tap on a request', { tag: '@phone' }, async ({ page, player }) => {
  const release = await openWithoutApp(page, 'queueing');
  for (let tap = 0; tap < 3; tap++) await player.handle('1 photo').tap();
  await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
  release();
  await player.ready();
  await expect.poll(async () => (await player.call<unknown[]>('history')).length).toBe(3);
});

test('replays the early moves of a task in order', async ({ page, player }) => {
  const release = await openWithoutApp(page, 'last-writer-wins');
  await player.handle('Blue').click();
  await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
  await player.handle('Pink').click();
  release();
  await player.ready();
  await player.finishRun();
  expect((await player.call<Operation[]>('history')).map(({ process }) => process)).toEqual(['C2', 'C1']);
});

test('replays an early tap on a node that answers a prediction', async ({ page, player }) => {
  const release = await openWithoutApp(page, 'total-order');
  await player.node('Rome').click();
  await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
  release();
  await player.ready();
  await expect(player.option('Rome')).toHaveAttribute('aria-pressed', 'true');
});

test('replays an early click on any other button', async ({ page, player }) => {
  const release = await openWithoutApp(page, 'message-loss');
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  release();
  await expect(player.inspector).toBeVisible();
});

test('reports a failed download and offers a retry', async ({ page, player, errors }) => {
  errors.allow(/faultline-app-|Failed to fetch|ERR_FAILED/);
  await page.route(MAIN_BUNDLE, (route) => route.abort());
  await page.goto('lesson/message-loss/');
  await expect(player.lesson.getByRole('alert')).toHaveText('The lesson couldn’t be loaded. Try again');
  await player.option(ANSWER).click();
  await expect(player.lesson.getByRole('alert'), 'a click does not dismiss the error').toBeVisible();
  await page.unroute(MAIN_BUNDLE);
  await player.lesson.getByRole('link', { name: 'Try again' }).click();
  await player.ready();
  await expect(page).toHaveURL(/lesson\/message-loss\/$/);
});

test('hides the prerendered step from a returning learner', async ({ page, player }) => {
  await player.openLesson('message-loss');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(player.lesson.getByRole('heading', { level: 1 })).toHaveText((await player.fetchLesson('message-loss')).steps[1].title);
  await page.route(MAIN_BUNDLE, () => undefined);
  await page.reload({ waitUntil: 'commit' });
  await expect(page.locator('#first')).toBeAttached();
  await expect(page.locator('#first')).toBeHidden();
});

test('installs the API without animation frames, as in a background tab', async ({ page }) => {
  await page.addInitScript(() => (window.requestAnimationFrame = () => 0));
  await page.goto('lesson/message-loss/');
  await expect.poll(() => page.evaluate(() => 'faultline' in window)).toBe(true);
});

test('keeps the keyboard focus when the app takes over', async ({ page, player }) => {
  const release = await openWithoutApp(page, 'message-loss');
  await player.option(ANSWER).focus();
  release();
  await player.ready();
  await expect(page.locator('#first')).toHaveCount(0);
  await expect(player.option(ANSWER)).toBeFocused();
});

test('replays an early Enter on the main button', async ({ page, player }) => {
  const release = await openWithoutApp(page, 'raft-elections');
  await page.keyboard.press('Enter');
  await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
  release();
  await player.ready();
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(0);
});
