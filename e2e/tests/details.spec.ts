// A lesson's Details: the sandbox on a copy of the step's run, which leaves the lesson as it was.
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

/** Returns everything that Details must leave alone. */
async function lessonState(player: Player) {
  const storage = await player.page.evaluate(() => Object.entries(localStorage).filter(([key]) => key.includes('progress')));
  return { storage, status: await player.status(), run: await player.call('run'), text: await player.lesson.innerText() };
}

/** Opens the first step of a lesson that has the given part, and returns that step. */
async function openStep(player: Player, slug: string, part: 'task' | 'playground' | 'prediction', query = '') {
  const { steps } = await player.fetchLesson(slug);
  const index = steps.findIndex((step) => step[part]);
  await player.openLesson(slug, `?step=${index + 1}${query}`);
  return steps[index];
}

async function toggleDetails(player: Player, isOpen: boolean) {
  await player.page.keyboard.press('w');
  await expect(player.button('Details')).toHaveAttribute('aria-pressed', String(isOpen));
  await expect(player.button('Details')).toBeFocused();
}

test('a solution earns nothing in Details, but does once the step is back', { tag: '@core' }, async ({ page, player }) => {
  const [dare] = (await openStep(player, 'raft-elections', 'playground', '&at=0')).goals!;
  await player.call('pause');
  await expect(player.lesson.getByRole('list', { name: 'Dares' })).toBeVisible();
  const [before, digest] = [await lessonState(player), await player.digest()];
  await toggleDetails(player, true);
  expect(await player.digest()).toBe(digest);
  await player.perform(dare.solution);
  await player.caption.focus();
  for (const key of ['Enter', 'Shift+ArrowRight', 'f']) await page.keyboard.press(key);
  expect(await player.status()).toEqual(before.status);
  await player.button('Back to the step').click();
  expect(await lessonState(player)).toEqual(before);
  await player.perform(dare.solution);
  await expect.poll(() => player.goalMet(dare.id)).toBe(true);
});

test('a puzzle goes on after faults and other settings in Details', { tag: '@core' }, async ({ page, player }) => {
  await page.goto('puzzles/charge-her-twice/');
  await player.ready();
  await player.followHint();
  const before = await player.call('run');
  await toggleDetails(player, true);
  await player.tool('Pause server').click();
  await player.handle(/^Pause /).first().click();
  expect(await player.call('run')).not.toEqual(before);
  await player.setKnob('Seed', '7');
  await player.press('Play');
  await toggleDetails(player, false);
  expect(await player.call('run')).toEqual(before);
  await player.followHints();
  expect((await player.status()).goals[0].met).toBe(true);
});

test('an open prediction keeps its run as it is, and its future out of sight', async ({ page, player }) => {
  await openStep(player, 'paxos', 'prediction');
  const { event } = await player.view();
  await toggleDetails(player, true);
  await expect(player.caption).toContainText('Answer the question first');
  await expect(player.act({ crash: 'A1' })).rejects.toThrow(/Answer the question first/);
  for (const name of ['To the end', 'One event forward', 'Play'] as const) await player.press(name);
  await expect(player.button('Play')).toBeVisible();
  expect((await player.view()).event).toBe(event);
  await expect(await player.inspect('Model checker')).toContainText('Answer the question first');
  await player.inspect('Events');
  await expect(page.locator('.lazy[aria-busy]')).toHaveCount(0);
  await expect(page.locator(`[data-row="${event + 1}"]`)).toHaveCount(0);
});

test('Details opens in an embed, and is closed again on the next page', async ({ player }) => {
  await player.openEmbed('message-loss');
  await player.button('Details').click();
  await player.button('This step').click();
  await expect(player.page.getByRole('heading', { name: 'What Bo knows' })).toBeVisible();
  await player.openLesson('partial-failure');
  await expect(player.button('Details')).toHaveAttribute('aria-pressed', 'false');
});

for (const restriction of ['hide', 'lock']) {
  test(`${restriction}=details applies to the button and the key`, async ({ page, player }) => {
    await player.openLesson('message-loss', `?${restriction}=details`);
    await expect(page.getByRole('button', { name: 'Details', disabled: false })).toHaveCount(0);
    await page.keyboard.press('?');
    await expect(page.getByRole('region', { name: 'Keys' }), 'the keys are being heard').toBeVisible();
    await page.keyboard.press('w');
    await page.waitForLoadState('networkidle');
    await expect(player.lesson).toBeVisible();
  });

  test(`${restriction}=faults applies to the handles, keys, menus and settings of Details`, async ({ page, player }) => {
    await openStep(player, 'raft-elections', 'playground', `&${restriction}=faults`);
    await toggleDetails(player, true);
    const digest = await player.digest();
    await expect(page.getByRole('button', { name: /^Crash /, disabled: false })).toHaveCount(0);
    for (const key of ['c', 'Enter', 'Shift+Enter']) await player.node('S1').press(key);
    await expect(player.menuItem('Crash').or(player.button('Crash'))).toHaveCount(0);
    await page.keyboard.press('Escape');
    const settings = await player.inspect('Settings');
    await expect(page.locator('.lazy[aria-busy]')).toHaveCount(0);
    await expect(settings.locator(':is(input, select, button):enabled')).toHaveCount(0);
    expect(await player.digest()).toBe(digest);
  });
}
