// Forced colors and browser zoom. Zooming a 1280 × 720 window is emulated by dividing its size.
import { expect, test } from '../pages/fixtures';

test('forced colors distinguish selected switches and met conditions', async ({ page, player }) => {
  await page.emulateMedia({ forcedColors: 'active' });
  await player.openLesson('message-loss');
  await player.lesson.evaluate((lesson) =>
    lesson.insertAdjacentHTML(
      'beforeend',
      `<div class="segments"><button id="on" aria-pressed="true">On</button><button id="off" aria-pressed="false">Off</button></div>
       <ul class="checklist"><li id="met" class="ticked">Met</li><li id="unmet">Unmet</li></ul>`,
    ),
  );
  await expect(page.locator('#on')).toHaveCSS('outline-style', 'solid');
  await expect(page.locator('#off')).toHaveCSS('outline-style', 'none');
  const hasTick = (id: string) => page.locator(id).evaluate((item) => getComputedStyle(item, '::before').color !== 'rgba(0, 0, 0, 0)');
  expect([await hasTick('#met'), await hasTick('#unmet')]).toEqual([true, false]);
});

test('the stage keeps its scale at 200% zoom', async ({ page, player }) => {
  await page.setViewportSize({ width: 640, height: 360 });
  await player.openLesson('message-loss');
  const scale = () => player.stage.locator('.picture').evaluate((picture: SVGSVGElement) => picture.getScreenCTM()!.a);
  // The pane is a few pixels narrower than a picture with screens.
  await expect.poll(scale).toBeGreaterThan(0.94);
});

test('the design editor’s sheet and verdict hide no focus stop at 400% zoom', async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 180 });
  await page.goto('design/');
  await page.getByRole('tab', { name: 'Edit' }).click();
  await page.locator('.design-head .brand').focus();
  const coveredControl = () => {
    const active = document.activeElement!;
    const { x, y, width, height } = active.getBoundingClientRect();
    const cover = document.elementFromPoint(x + width / 2, y + height / 2)?.closest('.design-side, .design-verdict');
    return cover && active !== document.body && !cover.contains(active) ? active.outerHTML : null;
  };
  for (let stop = 0; stop < 30; stop++) {
    await page.keyboard.press('Tab');
    expect(await page.evaluate(coveredControl)).toBeNull();
  }
});
