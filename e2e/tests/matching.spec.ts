// The matching exercise by mouse, touch and keyboard. For each wrong pair, a run shows why it is wrong.
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, extendFirstStep, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

/** Opens a matching. The course has none, so it replaces the first lesson's first question. */
async function open(page: Page, player: Player): Promise<{ causes: string[]; effects: string[] }> {
  const pairs = [1, 2, 3, 4, 5, 6, 7, 8].map((count) => ({
    cause: [{ text: `Ana sends ${count} of her texts` }],
    effect: [{ text: `The inbox holds ${count} of them` }],
    feedback: [{ text: 'Nothing is lost.' }],
    run: { settings: { set: [{ knob: 'messages', value: `${count}` }] }, script: 'run 1s' },
    shows: `expect receiver.received = ${count}`,
  }));
  await extendFirstStep(page, { prediction: undefined, again: undefined, matching: { question: [{ text: 'What does Bo get?' }], pairs } });
  await player.openLesson('message-loss');
  return { causes: pairs.map((pair) => pair.cause[0].text), effects: pairs.map((pair) => pair.effect[0].text) };
}

const slot = (player: Player, cause: string) => player.lesson.getByRole('button', { name: new RegExp(`^${cause}: `) });
const effect = (player: Player, name: string) =>
  player.lesson.getByRole('group', { name: 'Not paired yet', exact: true }).getByRole('button', { name, exact: true });

async function drag(page: Page, player: Player, name: string, cause: string) {
  const target = slot(player, cause);
  await effect(player, name).scrollIntoViewIfNeeded();
  const from = (await effect(player, name).boundingBox())!;
  await page.mouse.move(from.x + from.width / 2, from.y + from.height / 2);
  await page.mouse.down();
  await page.mouse.move(from.x + from.width / 2, from.y + from.height / 2 - 10);
  // The pane scrolls a little on each move near its edge. Keep moving until the slot is visible.
  for (let i = 0; ; i++) {
    const to = (await target.boundingBox())!;
    const pane = (await page.locator('.lesson-page').boundingBox())!;
    if (to.y > pane.y + 60 && to.y + to.height < pane.y + pane.height - 60) break;
    await page.mouse.move(from.x + from.width / 2, (to.y <= pane.y + 60 ? pane.y + 10 : pane.y + pane.height - 10) + (i % 2));
  }
  const to = (await target.boundingBox())!;
  await page.mouse.move(to.x + to.width / 2, to.y + to.height / 2, { steps: 3 });
  await page.mouse.up();
  await expect(target).toHaveAccessibleName(`${cause}: ${name}`);
}

/** Drags by touch. The drag must start on the grip, because touching anywhere else scrolls. */
async function dragByTouch(page: Page, player: Player, name: string, cause: string) {
  const [button, target] = [effect(player, name), slot(player, cause)];
  await button.scrollIntoViewIfNeeded();
  const from = (await button.locator('.pair-grip').boundingBox())!;
  const touch = await page.context().newCDPSession(page);
  const send = (type: string, points: { x: number; y: number }[]) => touch.send('Input.dispatchTouchEvent', { type: type as 'touchStart', touchPoints: points });
  const [x, y] = [from.x + from.width / 2, from.y + from.height / 2];
  await send('touchStart', [{ x, y }]);
  await send('touchMove', [{ x, y: y - 12 }]);
  const pane = (await page.locator('.lesson-page').boundingBox())!;
  for (let i = 0; (await target.boundingBox())!.y < pane.y + 60; i++) await send('touchMove', [{ x, y: pane.y + 10 + (i % 2) }]);
  const to = (await target.boundingBox())!;
  await send('touchMove', [{ x: to.x + 30, y: to.y + to.height / 2 }]);
  await send('touchEnd', []);
  await expect(target).toHaveAccessibleName(`${cause}: ${name}`);
}

test('pairs can be dragged, undone, submitted and refuted', { tag: '@tablet' }, async ({ page, player }) => {
  const { causes, effects } = await open(page, player);
  await expect(player.lessonButton('Undo')).toBeDisabled();
  for (const [index, cause] of causes.slice(0, 6).entries()) await drag(page, player, effects[index], cause);
  // Swap the last two.
  await drag(page, player, effects[7], causes[6]);
  await expect(player.lessonButton('See what happens')).toBeDisabled();
  await drag(page, player, effects[6], causes[7]);
  await expect(player.lesson.getByText('All are paired.')).toBeVisible();
  await player.lessonButton('Undo').click();
  await expect(slot(player, causes[7])).toHaveAccessibleName(`${causes[7]}: empty`);
  await drag(page, player, effects[6], causes[7]);
  await player.lessonButton('See what happens').click();
  await player.skipToOutcome();
  await expect(player.lesson.getByText('6 of 8 are right.')).toBeVisible();
  await expect(player.lesson.getByText('✕ yours')).toHaveCount(2);
  const before = await player.digest();
  await player.lesson.getByRole('button', { name: `Run what I believed: ${causes[6]}: ${effects[7]}`, exact: true }).click();
  await expect(player.lesson.getByText('The run turned out differently.')).toBeVisible();
  await player.lessonButton('Back to my run').click();
  await expect.poll(() => player.digest()).toBe(before);
  expect((await player.status()).answers.map(({ chosen, right }) => ({ chosen, right }))).toEqual([{ chosen: '6 of 8 pairs', right: false }]);
  await page.reload();
  await player.ready();
  await expect(player.lesson.getByText('✓ yours')).toHaveCount(6);
});

test('pairs can be made by keyboard, and every change is announced', { tag: '@core' }, async ({ page, player }) => {
  const { causes, effects } = await open(page, player);
  const liveRegion = player.liveRegion;
  await effect(player, effects[2]).focus();
  await page.keyboard.press('Enter');
  await expect(liveRegion).toContainText(`Picked up: ${effects[2]}`);
  await expect(slot(player, causes[0])).toBeFocused();
  const cursor = (await player.view()).event;
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await expect(slot(player, causes[2])).toBeFocused();
  await page.keyboard.press('Space');
  await expect(slot(player, causes[2])).toHaveAccessibleName(`${causes[2]}: ${effects[2]}`);
  await expect(liveRegion).toContainText('1 of 8 paired.');
  // Focus moves to the next effect. Escape puts it back after it is picked up.
  const first = player.lesson.getByRole('group', { name: 'Not paired yet', exact: true }).getByRole('button').first();
  await expect(first).toBeFocused();
  await page.keyboard.press('Enter');
  await page.keyboard.press('Escape');
  await expect(first).toBeFocused();
  await expect(liveRegion).toContainText('Put back.');
  expect((await player.view()).event, 'arrow keys did not move the timeline').toBe(cursor);
  // An effect can be moved from one slot to another.
  await slot(player, causes[2]).focus();
  await page.keyboard.press('Enter');
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('Enter');
  await expect(slot(player, causes[1])).toHaveAccessibleName(`${causes[1]}: ${effects[2]}`);
  await expect(slot(player, causes[2])).toHaveAccessibleName(`${causes[2]}: empty`);
  await slot(player, causes[1]).focus();
  await page.keyboard.press('Delete');
  await expect(player.lesson.getByRole('group', { name: 'Not paired yet', exact: true }).getByRole('button')).toHaveCount(8);
  for (const [index, cause] of causes.entries()) {
    await effect(player, effects[index]).focus();
    await page.keyboard.press('Enter');
    // Picking up an effect focuses the first free slot, which is correct because slots are filled in order.
    await expect(liveRegion).toContainText(`Picked up: ${effects[index]}`);
    await expect(slot(player, cause)).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(slot(player, cause)).toHaveAccessibleName(`${cause}: ${effects[index]}`);
    // Focus moves to the next unpaired effect.
    if (index + 1 < causes.length) await expect(first).toBeFocused();
  }
  await player.lessonButton('See what happens').press('Enter');
  await player.skipToOutcome();
  await expect(player.lesson.getByText('8 of 8 are right.')).toBeVisible();
});

test('pairs can be made by tapping and are accessible', { tag: '@everywhere' }, async ({ page, player }) => {
  const { causes, effects } = await open(page, player);
  await effect(player, effects[4]).click();
  await slot(player, causes[4]).click();
  await expect(slot(player, causes[4])).toHaveAccessibleName(`${causes[4]}: ${effects[4]}`);
  await effect(player, effects[0]).click();
  await expectAccessible(page, 'effect picked up');
  await slot(player, causes[0]).click();
  const tooSmall: string[] = [];
  const phone = (page.viewportSize()?.width ?? 0) < 700;
  for (const button of await player.lesson.locator('.pair-place, .pair-effect').all()) {
    const box = (await button.boundingBox())!;
    if (box.height < (phone ? 44 : 24) || box.width < 44) tooSmall.push(await button.innerText());
  }
  expect(tooSmall).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBeLessThanOrEqual(0);
  if (phone) await dragByTouch(page, player, effects[6], causes[6]);
  for (const [index, cause] of causes.entries()) {
    if (index === 0 || index === 4 || (phone && index === 6)) continue;
    await effect(player, effects[index]).click();
    await slot(player, cause).click();
  }
  await player.lessonButton('See what happens').click();
  await player.skipToOutcome();
  await expect(player.lesson.getByText('8 of 8 are right.')).toBeVisible();
  await expectAccessible(page, 'correct pairs');
});
