// The whole player by keyboard alone: not one click.
import type { Page } from '@playwright/test';
import type { Branch } from '../pages/api';
import { drawn, expect, test } from '../pages/journey';
import type { Player } from '../pages/player';

/** Presses a key until the element in focus has an id that begins so. */
async function reach(page: Page, key: 'Tab' | 'ArrowDown', prefix: string, most = 80) {
  for (let i = 0; i < most; i++) {
    await page.keyboard.press(key);
    const id = await page.evaluate(() => document.activeElement?.id ?? '');
    if (id.startsWith(prefix)) return id;
  }
  throw new Error(`${key} does not lead to ${prefix}`);
}

test('the player is played by keyboard alone', async ({ page, player }) => {
  await player.openSandbox('raft');
  const keys = page.keyboard;
  const event = async () => (await player.view()).event;
  const pauseShown = page.getByRole('button', { name: 'Pause', exact: true });
  const playShown = page.getByRole('button', { name: 'Play', exact: true });

  await reach(page, 'Tab', 'node-');
  await expect(player.node('S1')).toBeFocused();
  await keys.press('Enter');
  await expect(page.getByRole('menu')).toBeVisible();
  await expect(page.getByRole('menuitem').first()).toBeFocused();
  await keys.press('Escape');
  await expect(page.getByRole('menu')).toHaveCount(0);
  await expect(player.node('S1')).toBeFocused();
  await keys.press('Enter');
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
  await expect(pauseShown).toBeVisible();
  await expect.poll(event).toBeGreaterThan(6);
  await keys.press('Space');
  await expect(playShown).toBeVisible();
  const here = await event();
  await keys.press('ArrowLeft');
  expect(await event()).toBe(here - 1);
  await keys.press('ArrowRight');
  expect(await event()).toBe(here);
  await keys.press('Home');
  expect(await event()).toBe(0);
  await keys.press('End');
  expect(await event()).toBe(here);

  for (let i = 0; i < 200 && (await player.view()).flights.length === 0; i++) await keys.press('ArrowRight');
  const id = await reach(page, 'ArrowDown', 'msg-');
  const flight = `m${id.slice('msg-'.length)}`;
  const flying = async () => (await player.view()).flights.some((each) => each.id === flight);
  expect(await flying()).toBe(true);
  await keys.press('d');
  await expect.poll(flying).toBe(false);

  await keys.press('Home');
  await keys.press('ArrowRight');
  await keys.press('f');
  await expect(player.branches.getByRole('listitem')).toHaveCount(2);
  await keys.press('b');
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

test('keys never fire while somebody is typing', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=20');
  const before = await player.view();
  const still = async () => {
    expect(await player.view()).toEqual(before);
    expect(await player.call<Branch[]>('branches')).toHaveLength(1);
    await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
    await expect(page.getByRole('heading', { name: 'Keys' })).toHaveCount(0);
  };
  const knob = page.getByLabel('Election min', { exact: true });
  await knob.focus();
  await page.keyboard.press('End');
  await page.keyboard.type(' fFbBdDcC?');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('Home');
  await expect(knob).toHaveValue(/ fFbBdDcC\?$/);
  await still();

  await page.getByRole('button', { name: 'Client request', exact: true }).click();
  const operation = page.getByLabel('Operation', { exact: true });
  await operation.fill('');
  await operation.pressSequentially('write c=f ?');
  await expect(operation).toHaveValue('write c=f ?');
  await still();

  await player.speed.focus();
  await page.keyboard.press('End');
  await page.keyboard.press('f');
  expect(await player.call<Branch[]>('branches')).toHaveLength(1);
  expect(await player.digest()).toBeTruthy();
  expect(await player.view()).toEqual(before);
});

test('arrows in a list of tabs or on the timeline are its own', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=20');
  await player.inspector.getByRole('tab', { name: 'State' }).focus();
  await page.keyboard.press('ArrowRight');
  await expect(player.inspector.getByRole('tab', { name: 'Messages' })).toBeFocused();
  expect((await player.view()).event).toBe(20);
  await player.timeline.focus();
  await page.keyboard.press('ArrowLeft');
  expect((await player.view()).event, 'one, not two').toBe(19);
  await page.keyboard.press('Home');
  expect((await player.view()).event).toBe(0);
});

test('Shift and arrows turn the steps of a lesson', async ({ page, player }) => {
  await player.openLesson('raft-commit', '?step=3');
  const { steps } = await player.status();
  await page.keyboard.press('Shift+ArrowLeft');
  await player.expectStep(2, steps);
  await page.keyboard.press('Shift+ArrowRight');
  await player.expectStep(3, steps);
});

test('Escape closes a menu that has not taken the focus yet', async ({ page, player }) => {
  await player.openSandbox('raft');
  // The first menu fetches its part of the program; from then on a menu is drawn at once.
  await player.node('S1').focus();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('menu')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('menu')).toBeHidden();
  // Within one task: the menu is drawn, and the next frame, which brings the focus, has not come.
  const seen = await page.evaluate(async () => {
    const press = (key: string) =>
      document.activeElement!.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
    const count = () => document.querySelectorAll('[role=menu]').length;
    const settled = async (wanted: number) => {
      for (let i = 0; i < 50 && count() !== wanted; i++) await Promise.resolve();
      return count();
    };
    document.querySelector<SVGElement>('#node-0')!.focus();
    press('Enter');
    const opened = await settled(1);
    const outside = document.activeElement!.id;
    press('Escape');
    return { opened, outside, closed: await settled(0) };
  });
  expect(seen).toEqual({ opened: 1, outside: 'node-0', closed: 0 });
  await expect(player.node('S1')).toBeFocused();
});

// Four lessons from their first screen to "Next lesson" with nothing but keys. After each of them something has the
// focus, and it can be seen.

interface Focus { name: string; id: string; seen: boolean; onStage: boolean }

const focus = (page: Page) =>
  page.evaluate((): Focus => {
    const here = document.activeElement!;
    const box = here.getBoundingClientRect();
    const seen = here !== document.body && here.matches(':focus-visible') && box.bottom > 0 && box.top < innerHeight;
    const name = here.getAttribute('aria-label') ?? here.textContent!.trim();
    return { name, id: here.id, seen, onStage: here.closest('.picture') !== null };
  });

class Keys {
  constructor(readonly page: Page, readonly player: Player) {}

  async press(key: string): Promise<Focus> {
    await this.page.keyboard.press(key);
    // What the key has opened may have to be fetched, and takes the focus then.
    await expect(this.page.locator('.lazy[aria-busy]')).toHaveCount(0);
    await drawn(this.page);
    await expect.poll(async () => (await focus(this.page)).seen, `the focus can be seen after ${key}`).toBe(true);
    return focus(this.page);
  }

  /** Presses a key until the focus is where it is wanted; gives how many times that took. */
  async to(name: RegExp, key = 'Tab', most = 24): Promise<number> {
    const passed: string[] = [];
    for (let i = 1; i <= most; i++) {
      const here = await this.press(key);
      if (name.test(here.name)) return i;
      passed.push(here.name);
    }
    throw new Error(`${key} does not lead to ${name}, but to ${passed.join(' → ')}`);
  }

  /** Answers, skips to the verdict, and goes on. */
  async answer(name: RegExp) {
    await this.to(name);
    await this.press('Enter');
    await expect(this.player.go).toBeFocused();
    await this.toTheVerdict();
    await this.next();
  }

  /** Presses the main button, which has the focus, until the run has been told. */
  async toTheVerdict() {
    while ((await this.player.status()).phase === 'watch') await this.press('Enter');
  }

  /** On to the next step, whose heading is read first. */
  async next() {
    await expect(this.player.go).toHaveText(/^(Next|Finish)$/);
    if ((await focus(this.page)).id !== 'go') await this.to(/^(Next|Finish)$/);
    await this.press('Enter');
  }

  async atTheEnd() {
    expect((await this.player.status()).phase).toBe('end');
    await this.to(/^(Next lesson|All lessons)$/, 'Shift+Tab', 40);
  }
}

test('the lesson of the lost message, with a message lost by keys', async ({ page, player }) => {
  await player.openLesson('lost-message');
  const keys = new Keys(page, player);
  await keys.answer(/^Nothing/);
  await keys.press('Enter');
  await keys.toTheVerdict();
  await keys.next();
  // Tab comes to a message, for one is to be lost: the last. When the first arrives, its receiver has the focus.
  await keys.to(/^1 Hi Bo from Ana to Bo$/);
  expect((await keys.press('ArrowRight')).name).toMatch(/^Bo\b/);
  for (let i = 0; i < 3; i++) await keys.press('ArrowRight');
  await keys.to(/^3 Bring cake from Ana to Bo$/, 'ArrowDown');
  await keys.press('Enter');
  await keys.to(/^Lose it$/, 'ArrowDown', 3);
  await keys.press('Enter');
  await expect.poll(async () => (await player.status()).phase).toBe('told');
  await keys.press('Escape');
  await keys.next();
  await keys.answer(/^She cannot tell/);
  await keys.to(/^Messages$/);
  await keys.press('ArrowRight');
  await keys.to(/^No number is enough$/);
  await keys.press('Enter');
  await expect(player.go).toBeFocused();
  await keys.next();
  await keys.atTheEnd();
});

test('the lesson of the last writer, with its dials', async ({ page, player }) => {
  await player.openLesson('last-writer-wins');
  const keys = new Keys(page, player);
  await keys.answer(/^Red/);
  await keys.to(/^Oslo’s clock$/);
  for (let i = 0; i < 4 && (await player.status()).phase === 'turn'; i++) {
    await keys.press('ArrowRight');
    await page.waitForFunction(() => !document.querySelector('[aria-label=Pause]'));
  }
  await keys.next();
  await keys.answer(/^Red in one city/);
  for (const rule of [/^Each keeps its own/, /^Keep both and ask/]) {
    await keys.to(rule);
    await keys.press('Enter');
    await expect(player.lesson.getByRole('button', { name: /, (right|wrong)$/, pressed: true })).toBeFocused();
  }
  await keys.next();
  await keys.atTheEnd();
});

test('the lesson of elections, with the network cut by keys, and a stage that is one stop', async ({ page, player }) => {
  await player.openLesson('raft-elections');
  const keys = new Keys(page, player);
  // One stop for the whole stage: arrows lead on within it, Escape out of it.
  await keys.to(/^S1\b/);
  expect((await keys.press('ArrowDown')).name).toMatch(/^S2\b/);
  expect((await keys.press('ArrowUp')).name).toMatch(/^S1\b/);
  expect((await keys.press('Tab')).onStage).toBe(false);
  expect((await keys.press('Shift+Tab')).name).toMatch(/^S1\b/);
  expect((await keys.press('Escape')).onStage).toBe(false);
  await page.keyboard.press('Shift+Tab');
  await keys.answer(/^Whoever loses patience/);
  await keys.answer(/^Never/);
  await keys.to(/^Extra wait/);
  for (let i = 0; i < 4 && (await player.status()).phase === 'turn'; i++) {
    await keys.press('ArrowRight');
    await page.waitForFunction(() => !document.querySelector('[aria-label=Pause]'));
  }
  await keys.next();
  await keys.to(/^S1\b/);
  await keys.press('Enter');
  await keys.to(/^Cut it off$/, 'ArrowDown', 3);
  await keys.press('Enter');
  await expect.poll(async () => (await player.status()).phase).toBe('told');
  await keys.press('Escape');
  await keys.next();
  await keys.answer(/^Only the eggs/);
  await keys.atTheEnd();
});

test('the lesson of two-phase commit, with a server stopped and a message lost by keys', async ({ page, player }) => {
  await player.openLesson('two-phase-commit');
  const keys = new Keys(page, player);
  await keys.answer(/^When the clerk says/);
  await keys.answer(/^Only wait/);
  await keys.to(/^Clerk\b/);
  const promised = async () => (await player.view()).nodes.filter((node) => /^(prepared|promised)$/.test(node.role)).length;
  for (let i = 0; i < 40 && (await promised()) < 2; i++) await keys.press('ArrowRight');
  await keys.press('c');
  await expect.poll(async () => (await player.status()).phase).toBe('told');
  await keys.press('Escape');
  await keys.next();
  const commit = () => player.stage.getByRole('button', { name: /^Do it from Clerk to Bo$/ });
  await keys.to(/from Clerk to/);
  for (let i = 0; i < 40 && (await commit().count()) === 0; i++) await keys.press('ArrowRight');
  await keys.to(/^Do it from Clerk to Bo$/, 'ArrowDown');
  await keys.press('d');
  await expect.poll(async () => (await player.status()).phase).toBe('told');
  await keys.press('Escape');
  await keys.next();
  await keys.answer(/^Three clerks/);
  await keys.atTheEnd();
});
