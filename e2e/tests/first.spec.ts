// A lesson can be read and answered before its program is there.
import { type Page } from '@playwright/test';
import { drawn, expect, holdBack, test } from '../pages/journey';

const PROGRAM = /faultline-app-.*\.wasm$/;

/** Opens a lesson whose program comes when the returned function is called. */
async function withoutProgram(page: Page, slug: string) {
  const arrive = await holdBack(page, PROGRAM);
  await page.goto(`lesson/${slug}/`, { waitUntil: 'commit' });
  await expect(page.locator('#first h1')).toBeVisible();
  return arrive;
}

/** How far answers and nodes move from the last frame of the first picture to the next, pixels. */
function jump(page: Page) {
  return page.evaluate(async () => {
    for (let before: DOMRect[] = []; ; ) {
      // At the start of a frame everything is as the last one painted it.
      await new Promise(requestAnimationFrame);
      const first = document.getElementById('first');
      const marks = [...(first ?? document).querySelectorAll('.answer, .node .body')];
      const now = marks.map((mark) => mark.getBoundingClientRect()).filter(({ width }) => width > 0);
      if (!first) return Math.max(...now.map(({ x, y }, index) => Math.hypot(x - before[index].x, y - before[index].y)));
      before = now;
    }
  });
}

for (const [width, height] of [[1440, 900], [1024, 768], [768, 1024], [390, 844], [412, 780], [360, 640]]) {
  test(`an answer that is tapped before the program has come is kept, and nothing jumps when it comes, at ${width}×${height}`, async ({ page, player }) => {
    await page.setViewportSize({ width, height });
    const arrive = await withoutProgram(page, 'lost-message');
    const answer = player.lesson.getByRole('button', { name: 'Nothing', exact: true });
    await expect(page.getByRole('slider')).toHaveValue('0');
    const before = (await answer.boundingBox())!;
    await answer.click();
    await expect(answer).toHaveAttribute('aria-pressed', 'true');
    await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
    expect(Math.abs((await answer.boundingBox())!.y - before.y), 'it stays under the finger').toBeLessThan(2);

    const moved = jump(page);
    await drawn(page);
    arrive();
    expect(await moved).toBeLessThan(2);
    await player.ready();
    const misfit = await page.locator('svg.picture').evaluate((picture: SVGSVGElement) => {
      const { width, height } = picture.viewBox.baseVal;
      return Math.abs(Math.max(200, (width * picture.clientHeight) / picture.clientWidth) - height);
    });
    expect(misfit, 'the stage ends drawn for its own field').toBeLessThan(2);
    await player.see();
    await expect(player.lesson.getByRole('button', { name: 'Nothing, right' })).toBeVisible();
  });
}

test('on the screen that the first picture was drawn for, everything ends where it began', async ({ page, player }) => {
  const arrive = await withoutProgram(page, 'lost-message');
  const answer = player.lesson.getByRole('button', { name: 'Nothing', exact: true });
  const places = async () => [(await answer.boundingBox())!, (await player.node('Ana').boundingBox())!];
  const before = await places();
  await answer.click();
  arrive();
  await player.ready();
  await drawn(page);
  for (const [index, box] of (await places()).entries()) {
    expect(Math.abs(box.x - before[index].x)).toBeLessThan(2);
    expect(Math.abs(box.y - before[index].y)).toBeLessThan(2);
  }
});

test('every tap on the stage is kept, too, where that is how a lesson begins', { tag: '@phone' }, async ({ page, player }) => {
  const arrive = await withoutProgram(page, 'one-server');
  for (let tap = 0; tap < 3; tap++) await player.node('Guests').tap();
  await expect(player.lesson.getByRole('status')).toHaveText('Starting…');
  arrive();
  await player.ready();
  await expect.poll(async () => (await player.call<unknown[]>('history')).length).toBe(3);
});

test('any other button is pressed as soon as it can be', async ({ page, player }) => {
  const arrive = await withoutProgram(page, 'lost-message');
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  arrive();
  await expect(player.inspector).toBeVisible();
});

test('a program that does not come is not waited for in silence', async ({ page, player, trouble }) => {
  trouble.allow(/faultline-app-|Failed to fetch|ERR_FAILED/);
  await page.route(PROGRAM, (route) => route.abort());
  await page.goto('lesson/lost-message/');
  await expect(player.lesson.getByRole('alert')).toHaveText('The program could not be loaded. Try again');
  await player.option('Nothing').click();
  await expect(player.lesson.getByRole('alert'), 'a tap does not take that away').toBeVisible();
  await page.unroute(PROGRAM);
  await player.lesson.getByRole('link', { name: 'Try again' }).click();
  await player.ready();
  await expect(page).toHaveURL(/lesson\/lost-message\/$/);
});

test('whoever comes back begins where he was, not with the first picture', async ({ page, player }) => {
  await player.openLesson('lost-message');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(player.lesson.getByRole('heading', { level: 1 })).toHaveText('Number the messages');
  await page.route(PROGRAM, () => undefined);
  await page.reload({ waitUntil: 'commit' });
  await expect(page.locator('#first')).toBeAttached();
  await expect(page.locator('#first')).toBeHidden();
});

test('scripts can talk to a lesson that gets no frames, as in a tab in the background', async ({ page }) => {
  await page.addInitScript(() => (window.requestAnimationFrame = () => 0));
  await page.goto('lesson/lost-message/');
  await expect.poll(() => page.evaluate(() => 'faultline' in window)).toBe(true);
});
