// A lesson can be read and answered before its program is there.
import { drawn, expect, test } from '../pages/journey';

test('an answer that is tapped before the program has come is kept, and nothing jumps when it comes', async ({ page, player }) => {
  let arrive = () => {};
  const arrived = new Promise<void>((done) => (arrive = done));
  await page.route(/faultline-app-.*\.wasm$/, async (route) => {
    await arrived;
    await route.continue();
  });
  await page.goto('lesson/lost-message/', { waitUntil: 'commit' });
  const answer = player.lesson.getByRole('button', { name: 'Nothing', exact: true });
  const ana = player.stage.getByRole('button', { name: /^Ana\b/ });
  await expect(answer).toBeVisible();
  await expect(page.getByRole('slider')).toHaveValue('0');
  const places = async () => [await answer.boundingBox(), await ana.boundingBox()];
  const before = await places();
  await answer.click();
  await expect(answer).toHaveAttribute('aria-pressed', 'true');

  arrive();
  await player.ready();
  await drawn(page);
  const after = await places();
  for (const [index, box] of before.entries()) {
    expect(Math.abs((after[index]?.x ?? 0) - (box?.x ?? 0))).toBeLessThan(2);
    expect(Math.abs((after[index]?.y ?? 0) - (box?.y ?? 0))).toBeLessThan(2);
  }
  await player.see();
  await expect(player.lesson.getByRole('button', { name: 'Nothing, right' })).toBeVisible();
});

test('whoever comes back begins where he was, not with the first picture', async ({ page, player }) => {
  await player.openLesson('lost-message');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(player.lesson.getByRole('heading', { level: 1 })).toHaveText('Number the messages');
  await page.route(/faultline-app-.*\.wasm$/, () => undefined);
  await page.reload({ waitUntil: 'commit' });
  await expect(page.locator('#first')).toBeAttached();
  await expect(page.locator('#first')).toBeHidden();
});

test('scripts can talk to a lesson that gets no frames, as in a tab in the background', async ({ page }) => {
  await page.addInitScript(() => (window.requestAnimationFrame = () => 0));
  await page.goto('lesson/lost-message/');
  await expect.poll(() => page.evaluate(() => 'faultline' in window)).toBe(true);
});
