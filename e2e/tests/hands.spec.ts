// Uses the stage's handles with a real pointer. The rules behind them are tested natively, in the lesson player.
import type { Locator, Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

const BOTH = { tag: ['@desktop', '@phone'] };

async function center(target: Locator) {
  let box = await target.boundingBox();
  // A running stage can replace an element between finding it and measuring it.
  if (!box) await expect.poll(async () => (box = await target.boundingBox())).not.toBeNull();
  const { x, y, width, height } = box!;
  return { x: x + width / 2, y: y + height / 2 };
}

async function drag(page: Page, from: { x: number; y: number }, to: { x: number; y: number }) {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 8 });
  await page.mouse.up();
}

/** Taps each target in turn, and fast-forwards its move. */
async function tapAll(player: Player, targets: Locator[]) {
  for (const target of targets) {
    await player.tap(target);
    await player.finishRun();
  }
}

const request = (player: Player) => player.handle(/^(?!Drop ).* from Ana to Bank/).last();

test.beforeEach(({ page }) => page.emulateMedia({ reducedMotion: 'reduce' }));

test('a task is won with taps, and the attack replays against each repair', { tag: ['@core', ...BOTH.tag] }, async ({ page, player }) => {
  await player.openLesson('idempotency-keys', '?step=3');
  expect(await player.status()).toMatchObject({ kind: 'task', phase: 'do' });
  // This differs from the lesson's solution, which times out before delivering anything.
  await tapAll(player, [player.handle('Pay $30'), request(player)]);
  await expectAccessible(page, 'a task');
  await tapAll(player, [player.handle('Time out Ana'), request(player)]);
  await player.expectTone('bad');
  await expect(player.lesson.getByText('You did it in 4 moves, the fewest possible.')).toBeVisible();

  await player.lessonButton('Now fix it').click();
  for (const [repair, report] of [
    ['Skip a payment that repeats the last amount', 'That stops your attack, but fails another test.'],
    ['Never retry', 'one lost message ends her purchase'],
    ['Number each payment, and skip repeats', 'A retry has the same number'],
  ]) {
    await player.leaveIntro();
    if (await player.lessonButton('Choices').isVisible()) await player.lessonButton('Choices').click();
    await player.option(repair).click();
    await expect(async () => {
      await player.finishRun();
      await expect(player.lesson.getByText(report)).toBeVisible({ timeout: 500 });
    }).toPass();
  }
  expect(await player.status()).toMatchObject({ kind: 'repair', phase: 'told' });
});

test('a reboot erases the keys in memory, and leaves the statement on disk', async ({ player }) => {
  await player.openLesson('idempotency-keys', '?step=5');
  await tapAll(player, [player.handle('Pay $30'), request(player)]);
  await expect(player.node('Bank')).toHaveAccessibleName(/key 1 in memory/);
  await tapAll(player, [player.handle('Reboot Bank')]);
  await expect(player.node('Bank')).toHaveAccessibleName(/\$70 on disk.*key 1 was erased/);
});

test('a dead end is explained on request, and leads back', { tag: '@core' }, async ({ player }) => {
  await player.openLesson('idempotency-keys', '?step=5');
  const start = await player.digest();
  await tapAll(player, [player.handle('Reboot Bank')]);
  await expect(player.handle('Reboot Bank')).toHaveCount(0);
  await expect(player.lesson.locator('.dead-end')).toHaveCount(0);
  await player.lessonButton('Hint').click();
  await expect(player.lesson.locator('.dead-end')).toContainText('move 1 (Reboot Bank)');
  await player.lessonButton('Undo back to there').click();
  await expect(player.handle('Reboot Bank')).toBeVisible();
  expect(await player.digest()).toBe(start);
});

test('a waiting message is dropped by its cross or by a flick, and a refusal says why', { tag: ['@core', ...BOTH.tag] }, async ({ page, player }) => {
  await player.openLesson('idempotency-keys', '?step=5');
  await tapAll(player, [player.handle('Pay $30'), player.handle(/^Drop /)]);
  await expect(request(player)).toHaveCount(0);
  await tapAll(player, [player.handle('Time out Ana')]);
  await expect(player.handle(/^Drop /), 'the budget is spent').toHaveCount(0);

  const flick = async () => {
    const [from, phone, bank] = await Promise.all([request(player), player.node('Phone'), player.node('Bank')].map(center));
    const isLevel = Math.abs(phone.x - bank.x) > Math.abs(phone.y - bank.y);
    await drag(page, from, { x: from.x + (isLevel ? 0 : 90), y: from.y + (isLevel ? 90 : 0) });
  };
  const digest = await player.digest();
  await flick();
  await expect(player.stage.getByRole('note', { name: 'You have 0 drops left' })).toBeVisible();
  expect(await player.digest()).toBe(digest);

  await player.lessonButton('Reset').click();
  await tapAll(player, [player.handle('Pay $30')]);
  await flick();
  await player.finishRun();
  await expect(request(player)).toHaveCount(0);
});

test('dragging a clock shows the outcome of each offset', { tag: ['@core', ...BOTH.tag] }, async ({ page, player }) => {
  await player.openLesson('last-writer-wins', '?step=2');
  const clock = player.stage.getByRole('slider', { name: 'Clock of Oslo' });
  await expect(clock).toHaveAttribute('aria-valuetext', 'On time');
  const from = await center(clock);
  await clock.press('End');
  await expect(clock).toHaveAttribute('aria-valuetext', '4 s fast');
  await player.expectTone('bad');
  await drag(page, await center(clock), from);
  await expect(clock).not.toHaveAttribute('aria-valuetext', '4 s fast');
});

test('a playground runs by itself, and a swipe between its machines earns a dare', { tag: ['@core', ...BOTH.tag] }, async ({ page, player }) => {
  await player.openLesson('raft-elections', '?step=7');
  expect((await player.status()).kind).toBe('playground');
  const start = (await player.view()).event;
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(start);
  await expectAccessible(page, 'a playground');

  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!.id;
  await player.handle('Partition').click();
  await player.node(leader).press('Enter');
  await player.handle('Partition').click();
  await expect(player.handle('Heal')).toBeVisible();
  await player.call('step', 300);
  await expect(player.lesson.locator('.dares .met')).not.toHaveCount(0);
  await player.handle('Heal').click();
  await expect(player.handle('Heal')).toHaveCount(0);

  const field = (await player.stage.locator('.picture').boundingBox())!;
  const y = ((await center(player.node('S2'))).y + (await center(player.node('S3'))).y) / 2;
  await drag(page, { x: field.x + 4, y }, { x: field.x + field.width - 4, y });
  await expect(player.handle('Heal')).toBeVisible();
});

test('in a paused playground, a message waits for a tap, and no move ends the pause', async ({ player }) => {
  await player.openLesson('idempotency-keys', '?step=8');
  await player.call('pause');
  await expect(async () => {
    await player.call('step', 1);
    await expect(request(player)).toBeVisible({ timeout: 200 });
  }).toPass();
  await expect(player.handle(/^Drop /)).toHaveCount(1);

  const { time } = await player.view();
  await player.lessonButton('Give up').click();
  await expect(player.lessonButton('Give up')).toHaveAttribute('aria-pressed', 'true');
  await request(player).click();
  await expect(request(player)).toHaveCount(0);
  expect((await player.view()).time).toBe(time);
});

test('a caught message waits until it is tapped again, and a control leaves the run going', async ({ player }) => {
  await player.openLesson('idempotency-keys', '?step=8');
  // The pointer can't keep up with a moving message on a slow machine.
  await request(player).evaluate((message) => {
    for (const detail of [1, 2]) message.dispatchEvent(new MouseEvent('click', { bubbles: true, detail }));
  });
  await expect(player.handle(/^Drop /), 'the second tap doesn’t release it').toHaveCount(1);

  const before = (await player.view()).event;
  await player.lessonButton('Give up').click();
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before + 1);
  await expect(player.handle(/^Drop /)).toHaveCount(1);
});

test('in a playground, a menu has the other faults, and they count toward dares', BOTH, async ({ page, player }) => {
  await player.openLesson('raft-elections', '?step=7');
  const closeMenu = async () => {
    await page.keyboard.press('Escape');
    await expect(page.getByRole('menu')).toHaveCount(0);
  };
  // A follower has two handles, so a tap can't choose between them.
  await player.tap(player.node('S2').locator('.art'));
  await expect(player.menuItem('Clock')).toBeVisible();
  await closeMenu();
  await player.handle('link S1 to S2').press('Shift+Enter');
  await expect(player.menuItem('Lose packets')).toBeVisible();
  await closeMenu();

  // A tap would crash the leader.
  await player.node('S1').click({ button: 'right' });
  await player.menuItem('Pause').click();
  await player.call('step', 100);
  await expect(player.lesson.locator('.dares .met').first()).toContainText('Get two leaders at once');
});

test('a tap on a stack of different messages asks which one', { tag: '@phone' }, async ({ player }) => {
  await player.openLesson('bitcoin', '?step=3');
  const mine = player.handle(/Find a block/).first();
  const block = (number: number) => player.handle(new RegExp(`^Block ${number} from Ana`));
  await tapAll(player, [mine, mine]);
  await player.tap(block(1));
  await player.page.getByRole('menuitem', { name: /^Deliver Block 2/ }).click();
  await player.finishRun();
  await expect(block(2)).toHaveCount(0);
  await expect(block(1)).toHaveCount(1);
});

test('a refusal gives its reason, and stays until the next move', BOTH, async ({ player }) => {
  await player.openLesson('raft-commit', '?step=2');
  const refusal = player.stage.getByRole('note', { name: 'S1: No: your log is empty' });
  await tapAll(player, [player.handle('Time out S3')]);
  await expect(refusal).toBeVisible();
  await tapAll(player, [player.handle('Add eggs')]);
  await expect(refusal).toHaveCount(0);
});

test('dragging a machine neither crashes it nor partitions the network', async ({ page, player }) => {
  await player.openLesson('raft-elections', '?step=7');
  await expect(player.stage.getByRole('note', { name: /^Swipe between/ })).toBeVisible();
  const from = await center(player.node('S1').locator('.art'));
  const to = await center(player.node('S3').locator('.art'));
  await drag(page, from, { x: to.x + 150, y: to.y - 100 });
  await expect(player.stage.getByRole('note', { name: /^I stay here/ })).toBeVisible();
  await expect(player.handle('Crash S1')).toBeVisible();
  await expect(player.handle('Heal')).toHaveCount(0);
});
