// Operates the player and whole lessons using only the keyboard.
import type { Page } from '@playwright/test';
import type { Branch } from '../pages/api';
import { waitForRender, expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

/** Presses `key` until the focused element's ID starts with `prefix`, and returns that ID. */
async function pressUntilId(page: Page, key: 'Tab' | 'ArrowDown' | 'ArrowUp', prefix: string, maxPresses = 80) {
  for (let i = 0; i < maxPresses; i++) {
    await page.keyboard.press(key);
    const id = await page.evaluate(() => document.activeElement?.id ?? '');
    if (id.startsWith(prefix)) return id;
  }
  throw new Error(`${key} never focused ${prefix}`);
}

test('the player is fully operable by keyboard', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  const keys = page.keyboard;
  const event = async () => (await player.view()).event;
  const pauseButton = page.getByRole('button', { name: 'Pause', exact: true });
  const playButton = page.getByRole('button', { name: 'Play', exact: true });

  await pressUntilId(page, 'Tab', 'handle-');
  await pressUntilId(page, 'ArrowUp', 'node-0');
  await expect(player.node('S1')).toBeFocused();
  await keys.press('Shift+Enter');
  await expect(page.getByRole('menu')).toBeVisible();
  await expect(page.getByRole('menuitem').first()).toBeFocused();
  await keys.press('Escape');
  await expect(page.getByRole('menu')).toHaveCount(0);
  await expect(player.node('S1')).toBeFocused();
  await keys.press('Shift+Enter');
  await expect(page.getByRole('menuitem').first()).toBeFocused();
  await keys.press('c');
  for (let i = 0; i < 8 && !(await player.menuItem('Crash').evaluate((item) => item === document.activeElement)); i++) {
    await keys.press('ArrowDown');
  }
  await keys.press('Enter');
  await expect(page.getByRole('menu')).toHaveCount(0);
  await expect(player.node('S1')).toBeFocused();
  await expect(player.node('S1')).toHaveAccessibleName(/crashed/);

  await keys.press('c');
  await expect(player.node('S1')).not.toHaveAccessibleName(/crashed/);
  await keys.press('c');
  await expect(player.node('S1')).toHaveAccessibleName(/crashed/);

  await keys.press('Space');
  await expect(pauseButton).toBeVisible();
  await expect.poll(event).toBeGreaterThan(6);
  await keys.press('Space');
  await expect(playButton).toBeVisible();
  const position = await event();
  await keys.press('ArrowLeft');
  expect(await event()).toBe(position - 1);
  await keys.press('ArrowRight');
  expect(await event()).toBe(position);
  await keys.press('Home');
  expect(await event()).toBe(0);
  await keys.press('End');
  expect(await event()).toBe(position);

  for (let i = 0; i < 200 && (await player.view()).flights.length === 0; i++) await keys.press('ArrowRight');
  const id = await pressUntilId(page, 'ArrowDown', 'msg-');
  const messageId = `m${id.slice('msg-'.length)}`;
  const isInFlight = async () => (await player.view()).flights.some((message) => message.id === messageId);
  expect(await isInFlight()).toBe(true);
  await keys.press('d');
  await expect.poll(isInFlight).toBe(false);

  await keys.press('Home');
  await keys.press('ArrowRight');
  await keys.press('f');
  await keys.press('b');
  await expect(player.branches.getByRole('listitem')).toHaveCount(2);
  await expect(player.branches.getByRole('button', { name: /^Branch 2 of 2/ })).toBeFocused();
  await keys.press('Shift+Tab');
  await expect(player.branches.getByRole('button', { name: /^Branch 1 of 2/ })).toBeFocused();
  await keys.press('Enter');
  await expect.poll(async () => (await player.call<Branch[]>('branches'))[0].current).toBe(true);

  const list = page.getByRole('region', { name: 'Keys', exact: true });
  await expect(list.getByRole('heading', { name: 'Keys' })).toHaveCount(0);
  await keys.press('?');
  await expect(list.getByRole('heading', { name: 'Keys' })).toBeVisible();
  await keys.press('?');
  await expect(list.getByRole('heading', { name: 'Keys' })).toHaveCount(0);
});

test('single-character shortcuts can be turned off, and stay off', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=5');
  await page.keyboard.press('?');
  await page.getByRole('checkbox', { name: 'Use single-character shortcuts' }).uncheck();
  await player.openSandbox('raft', '?at=5');
  const { event } = await player.view();
  for (const key of ['f', 'ArrowRight']) await page.keyboard.press(key);
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(event);
  await expect(player.button('1 branch')).toBeVisible();
});

test('shortcuts are ignored while typing', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=20');
  const before = await player.view();
  const expectUnchanged = async () => {
    expect(await player.view()).toEqual(before);
    expect(await player.call<Branch[]>('branches')).toHaveLength(1);
    await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
    await expect(page.getByRole('heading', { name: 'Keys' })).toHaveCount(0);
  };
  await player.chooseMore('Type a command…');
  const command = page.getByRole('combobox', { name: 'Command' });
  await command.focus();
  await page.keyboard.press('End');
  await page.keyboard.type(' fFbBdDcC?');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('Home');
  await expect(command).toHaveValue(/ fFbBdDcC\?$/);
  await expectUnchanged();

  await player.speed.focus();
  await page.keyboard.press('End');
  await page.keyboard.press('f');
  expect(await player.call<Branch[]>('branches')).toHaveLength(1);
  expect(await player.digest()).toBeTruthy();
  expect(await player.view()).toEqual(before);
});

test('tab lists and the timeline handle their own arrow keys', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=20');
  await player.inspector.getByRole('tab', { name: 'State' }).press('Enter');
  await page.keyboard.press('ArrowRight');
  await expect(player.inspector.getByRole('tab', { name: 'Rules' })).toBeFocused();
  expect((await player.view()).event).toBe(20);
  await player.timeline.focus();
  await page.keyboard.press('ArrowLeft');
  expect((await player.view()).event, 'moves back exactly one event').toBe(19);
  await page.keyboard.press('Home');
  expect((await player.view()).event).toBe(0);
});

test('Shift+arrow keys move between lesson steps', async ({ page, player }) => {
  await player.openLesson('raft-commit', '?step=3');
  const { steps } = await player.status();
  await page.keyboard.press('Shift+ArrowLeft');
  await player.expectStep(2, steps);
  await page.keyboard.press('Shift+ArrowRight');
  await player.expectStep(3, steps);
});

test('Escape closes a menu before it has received focus', async ({ page, player }) => {
  await player.openSandbox('raft');
  // The first menu loads its chunk. Later menus render immediately.
  await player.node('S1').focus();
  await page.keyboard.press('Shift+Enter');
  await expect(page.getByRole('menu')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('menu')).toBeHidden();
  // Stay within one task, so that the menu is rendered but the frame that focuses it hasn't run.
  const result = await page.evaluate(async () => {
    const press = (key: string) =>
      document.activeElement!.dispatchEvent(new KeyboardEvent('keydown', { key, shiftKey: key === 'Enter', bubbles: true, cancelable: true }));
    const count = () => document.querySelectorAll('[role=menu]').length;
    const settled = async (expected: number) => {
      for (let i = 0; i < 50 && count() !== expected; i++) await Promise.resolve();
      return count();
    };
    document.querySelector<SVGElement>('#node-0')!.focus();
    press('Enter');
    const opened = await settled(1);
    const outside = document.activeElement!.id;
    press('Escape');
    return { opened, outside, closed: await settled(0) };
  });
  expect(result).toEqual({ opened: 1, outside: 'node-0', closed: 0 });
  await expect(player.node('S1')).toBeFocused();
});

// The following tests play four lessons from start to finish by keyboard. After every key press, some element
// must have visible focus. The patterns match the lessons' own answers and labels, and the phase `told` means
// that a step is complete.

interface Focus { name: string; id: string; visible: boolean; onStage: boolean }

const focus = (page: Page) =>
  page.evaluate((): Focus => {
    const active = document.activeElement!;
    const box = active.getBoundingClientRect();
    const visible = active !== document.body && active.matches(':focus-visible') && box.bottom > 0 && box.top < innerHeight;
    const name = active.getAttribute('aria-label') ?? active.textContent!.trim();
    return { name, id: active.id, visible, onStage: active.closest('.picture') !== null };
  });

const NEXT = /^(Next|See the summary|Now fix it)$/;

/** Matches the name of a waiting message, but not that of the button that drops it. */
const message = (from: string, to: string) => new RegExp(`^(?!Drop ).* from ${from} to ${to}`);
const drop = (from: string, to: string) => new RegExp(`^Drop .* from ${from} to ${to}`);

class KeyboardUser {
  constructor(readonly page: Page, readonly player: Player) {}

  async press(key: string): Promise<Focus> {
    await this.page.keyboard.press(key);
    // The key may open a lazily loaded component, which takes focus once it has loaded.
    await expect(this.page.locator('.lazy[aria-busy]')).toHaveCount(0);
    await waitForRender(this.page);
    await expect.poll(async () => (await focus(this.page)).visible, `focus is visible after ${key}`).toBe(true);
    return focus(this.page);
  }

  /** Presses `key` until the focused element matches `name`, and returns the number of presses. */
  async moveTo(name: RegExp | string, key = 'Tab', maxPresses = 24): Promise<number> {
    const visited: string[] = [];
    for (let i = 1; i <= maxPresses; i++) {
      const active = await this.press(key);
      if (typeof name === 'string' ? active.name === name : name.test(active.name)) return i;
      visited.push(active.name);
    }
    throw new Error(`${key} never focused ${name}; visited ${visited.join(' → ')}`);
  }

  /** Selects an answer to a prediction. */
  async predict(name: RegExp | string) {
    await this.moveTo(name);
    await this.press('Enter');
  }

  /** Selects an answer, skips to the outcome and continues to the next step. */
  async answer(name: RegExp | string) {
    await this.predict(name);
    await expect(this.player.primaryButton).toBeFocused();
    await this.skipToOutcome();
    await this.next();
  }

  /** Presses the focused primary button until the run reaches its outcome. */
  async skipToOutcome() {
    while ((await this.player.status()).phase === 'watch') await this.press('Enter');
  }

  /** Presses Enter on each handle in turn, and fast-forwards its move. */
  async use(...handles: (RegExp | string)[]) {
    for (const name of handles) {
      await this.player.handle(name).first().press('Enter');
      await this.player.finishRun();
    }
  }

  /** Chooses the repair that works, and continues to the next step. */
  async repair(name: RegExp) {
    await this.moveTo(name);
    await this.press('Enter');
    await expect(async () => {
      await this.player.finishRun();
      expect((await this.player.status()).phase).toBe('told');
    }).toPass();
    await this.next();
  }

  /** Fills in the blanks of a design that survives, skips the attack, and continues to the next step. */
  async design(...choices: string[]) {
    for (const [blank, name] of choices.entries()) {
      await this.page.locator(`#blank-${blank}`).press('Enter');
      await this.player.lesson.getByRole('menuitemradio', { name }).press('Enter');
    }
    await this.player.primaryButton.press('Enter');
    await this.player.lessonButton('Skip to the end').press('Enter');
    await this.next();
  }

  /** Presses the primary button once it has the given label. */
  async pressPrimary(label: RegExp | string) {
    await expect(this.player.primaryButton).toHaveText(label);
    if ((await focus(this.page)).onStage) await this.press('Escape');
    if ((await focus(this.page)).id !== 'go') await this.moveTo(label);
    await this.press('Enter');
  }

  /** Plays the follow-up run behind the primary button, and continues to the next step. */
  async followUp(label: string) {
    await this.pressPrimary(label);
    await this.player.finishRun();
    await this.next();
  }

  /** Continues to the next step. */
  async next() {
    await this.pressPrimary(NEXT);
  }

  async expectEnd() {
    expect((await this.player.status()).phase).toBe('end');
    await expect(this.page.locator('.summary h1')).toBeFocused();
    expect(await this.moveTo(/^Take the quiz$/), 'the quiz follows the heading').toBe(1);
    expect(await this.moveTo(/^Next: |^All lessons$/), 'the next lesson follows the quiz').toBe(1);
  }
}

test('message-loss can be completed by keyboard, including its tasks and its repair', { tag: '@core' }, async ({ page, player }) => {
  await player.openLesson('message-loss');
  const keys = new KeyboardUser(page, player);
  const [text, ack] = [message('Ana', 'Bo'), message('Bo', 'Ana')];
  await keys.answer('Nothing unusual');

  // Tab stops on a message because the task is to deliver one. Delivering the first leaves no gap, so undo it.
  const deliver = async (name: RegExp) => {
    await keys.moveTo(text);
    if (!name.test((await focus(page)).name)) await keys.moveTo(name, 'ArrowDown');
    await keys.press('Enter');
    await player.finishRun();
  };
  await deliver(/^#1 /);
  await expect(player.handle(text)).toHaveCount(2);
  expect((await focus(page)).onStage, 'focus stays on the stage when the message is gone').toBe(true);
  await keys.moveTo('Undo', 'Shift+Tab');
  await keys.press('Enter');
  await expect(player.handle(text)).toHaveCount(3);
  await deliver(/^#3 /);
  await keys.next();

  await keys.use(/^Drop #3 /, /^#1 /, /^#2 /);
  await keys.next();
  await keys.repair(/^Bo confirms each text/);
  await keys.predict('Bo may or may not have it');
  await keys.use(text, drop('Bo', 'Ana'), 'Ask again', text);
  await keys.followUp('What if she doesn’t ask again?');
  await keys.design('whenever its ack is late', 'the same number', 'only ack it');
  await keys.use(text, ack, drop('Ana', 'Bo'), /^Give up.* Bo$/);
  await keys.followUp('Fix it with a fourth message');
  // The playground's dares are optional.
  await keys.next();
  await keys.expectEnd();
});

test('last-writer-wins can be completed by keyboard, including its clocks', async ({ page, player }) => {
  await player.openLesson('last-writer-wins');
  const keys = new KeyboardUser(page, player);
  const setClock = async (node: string, ...presses: string[]) => {
    await player.stage.getByRole('slider', { name: `Clock of ${node}` }).focus();
    for (const key of presses) await keys.press(key);
    await player.finishRun();
  };
  await keys.use('Blue', 'Pink', / from Rome to Oslo/, / from Oslo to Rome/, 'Reload');
  await keys.next();
  await setClock('Oslo', 'End', 'Enter');
  await keys.next();
  await setClock('Rome', 'Home', 'Enter');
  await keys.use('Pink', 'Blue', 'Reload');
  await keys.next();
  // A choice keeps the focus on the option that was tried.
  await keys.predict(/^By the replica’s clock/);
  await player.finishRun();
  await expect(player.lesson.getByRole('button', { name: /, wrong$/, pressed: true })).toBeFocused();
  await keys.repair(/^Later than any stamp/);
  await setClock('Rome', 'Home', 'Enter');
  await keys.use('Pink', 'Blue', / from Oslo to Rome/, 'Reload');
  await keys.next();
  await keys.design('later than any seen', 'the one from Rome');
  // The playground's dares are optional.
  await keys.next();
  await keys.expectEnd();
});

test('raft-elections can be completed by keyboard, and the stage is a single tab stop', async ({ page, player }) => {
  await player.openLesson('raft-elections');
  const keys = new KeyboardUser(page, player);
  // The stage is a single tab stop: arrow keys move within it, and Escape leaves it.
  await keys.moveTo(/^S1\b/);
  expect((await keys.press('ArrowDown')).name).toMatch(/^S2\b/);
  expect((await keys.press('ArrowUp')).name).toMatch(/^S1\b/);
  await keys.press('ArrowDown');
  expect((await keys.press('Shift+Tab')).onStage).toBe(false);
  expect((await keys.press('Tab')).name).toMatch(/^S2\b/);
  await expect(player.stage.locator('[tabindex="0"]')).toHaveCount(1);
  expect((await keys.press('Escape')).onStage).toBe(false);
  await page.keyboard.press('Shift+Tab');

  // A prediction is answered on the stage, and the learner's own move settles it.
  await player.openLesson('raft-elections', '?step=2');
  await keys.moveTo(/^S[12], /);
  await keys.moveTo(/^S3\b/, 'ArrowDown');
  await keys.press('Enter');
  await player.handle('Crash S1').press('Enter');
  await player.finishRun();
  expect((await focus(page)).onStage, 'focus stays on the stage when the handle is gone').toBe(true);
  await keys.next();
  await keys.moveTo(/^Random delay/);
  for (let i = 0; i < 4 && (await player.status()).phase === 'turn'; i++) {
    await keys.press('ArrowRight');
    await page.waitForFunction(() => !document.querySelector('[aria-label=Pause]'));
  }
  await keys.next();
  await keys.use('Time out S1', 'Time out S2', /^Vote\? from S1 to S3/, 'Reboot S3', /^Vote\? from S2 to S3/);
  await keys.next();
  await keys.repair(/^Save every vote/);
  await keys.design('run in the next term', 'only when a new term appears');
  // The playground's dares are optional.
  await keys.next();
  await keys.expectEnd();

  // In a playground, a node's menu has the faults that its handles don't.
  await player.openLesson('raft-elections', '?step=7');
  await player.node('S1').focus();
  await keys.press('Shift+Enter');
  await keys.moveTo(/^Pause$/, 'ArrowDown');
  await keys.press('Enter');
  await expect.poll(() => player.goalMet('two-leaders')).toBe(true);
});

test('two-phase-commit can be completed by keyboard, including a crash and a dropped message', async ({ page, player }) => {
  await player.openLesson('two-phase-commit');
  const keys = new KeyboardUser(page, player);
  const [toAna, toBo] = [message('Coordinator', 'Ana'), message('Coordinator', 'Bo')];
  const votes = [message('Ana.*', 'Coordinator'), message('Bo.*', 'Coordinator')];
  await keys.predict(/^When her bank receives Commit/);
  expect((await focus(page)).onStage, 'focus moves on to the task').toBe(true);
  await keys.use('Send €30', toAna, toBo, ...votes, toAna, toBo);
  await keys.followUp('Try €130');
  await keys.use(toAna, toBo, 'Time out Coordinator', toAna, toBo);
  await keys.next();
  await keys.use(...votes, toAna, /^Time out Bo/);
  await keys.next();
  await keys.repair(/^Stay locked/);
  await keys.use(...votes, drop('Coordinator', 'Ana'), drop('Coordinator', 'Bo'), 'Crash Coordinator');
  await keys.followUp('Restart the coordinator');
  await keys.design('log the decision', 'answer Abort', 'each yes before sending it');

  // The playground runs by itself, and has the keyboard shortcuts for faults.
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await player.node('Coordinator').focus();
  await keys.press('Space');
  await player.handle('Send €30').first().focus();
  await keys.press('Enter');
  await player.node('Coordinator').focus();
  const preparedCount = async () => (await player.view()).nodes.filter((node) => node.role === 'prepared').length;
  for (let i = 0; i < 40 && (await preparedCount()) < 2; i++) await keys.press('ArrowRight');
  for (const key of ['c', 'Space']) await keys.press(key);
  await expect.poll(() => player.goalMet('block')).toBe(true);
  await keys.next();
  await keys.expectEnd();
});
