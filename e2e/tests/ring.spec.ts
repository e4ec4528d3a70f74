// Moving a server along the ring with a pointer and with the keyboard. The frame check covers the geometry.
import type { Locator } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

async function center(target: Locator) {
  const { x, y, width, height } = (await target.boundingBox())!;
  return { x: x + width / 2, y: y + height / 2 };
}

/** Returns the point at `turns` of a full turn, clockwise from the top, a little way from the ring's center. */
async function pointAt(player: Player, turns: number): Promise<[number, number]> {
  const { x, y } = await center(player.stage.getByRole('img', { name: /^A ring of/ }));
  return [x + 130 * Math.sin(turns * 2 * Math.PI), y - 130 * Math.cos(turns * 2 * Math.PI)];
}

async function openTask(player: Player) {
  const { steps } = await player.fetchLesson('consistent-hashing');
  await player.openLesson('consistent-hashing', `?step=${steps.findIndex((step) => step.goals?.[0].id === 'balance') + 1}`);
}

test('dragging previews the keys that would move, and dropping moves them', { tag: '@core' }, async ({ page, player }) => {
  await openTask(player);
  const [digest, target, start] = [await player.digest(), await pointAt(player, 0.33), await center(player.node('E'))];
  await page.mouse.move(start.x, start.y);
  await page.mouse.down();
  await page.mouse.move(...target, { steps: 5 });
  await expect(player.stage.locator('.inset')).toContainText(/\d+ keys would/);
  expect(await player.digest()).toBe(digest);
  await page.mouse.up();
  await player.finishRun();
  await expect.poll(() => player.goalMet('balance')).toBe(true);
});

test('a tap on the server and one on the ring move it, and Undo moves it back', async ({ page, player }) => {
  await openTask(player);
  const [home, target] = [await center(player.node('E')), await pointAt(player, 0.6)];
  await player.node('E').click();
  await page.mouse.click(...target);
  await player.finishRun();
  await expect.poll(() => center(player.node('E'))).not.toEqual(home);
  expect(await player.goalMet('balance')).toBe(false);
  await player.lessonButton('Undo').click();
  await expect.poll(() => center(player.node('E'))).toEqual(home);
});

test('the keyboard moves a server, and Escape cancels', async ({ page, player }) => {
  await openTask(player);
  const digest = await player.digest();
  await player.node('E').press('Enter');
  await expect(player.node('E')).toBeFocused();
  await page.keyboard.press('ArrowRight');
  await expect(player.liveRegion).toContainText(/E at \d+/);
  await expectAccessible(page, 'a ring');
  await page.keyboard.press('Escape');
  await expect(player.stage.locator('.inset')).not.toContainText('would');
  expect(await player.digest()).toBe(digest);
  for (let press = 0; press < 10; press++) await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('Enter');
  await expect(player.lessonButton('Undo')).toBeVisible();
  await expect.poll(() => player.digest()).not.toBe(digest);
});

test('a hint circles the server', async ({ player }) => {
  await openTask(player);
  expect(await player.revealMove()).toMatch(/^Move E: \d+$/);
  await expect(player.hinted).toHaveAccessibleName(/^E\b/);
});

test('a move in the playground meets a dare', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
  const { steps } = await player.fetchLesson('consistent-hashing');
  await player.openLesson('consistent-hashing', `?step=${steps.findIndex((step) => step.playground) + 1}`);
  await player.tap(player.node('E'));
  await page.mouse.click(...(await pointAt(player, 0.32)));
  await expect.poll(() => player.goalMet('even-out')).toBe(true);
});

test('a drop in the sandbox is an operation in the run', async ({ page, player }) => {
  await player.openSandbox('consistent-hashing');
  await player.node('A').focus();
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('Enter');
  await expect.poll(async () => JSON.stringify(await player.call('history'))).toContain('place');
});
