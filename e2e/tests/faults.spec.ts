// Injecting faults through menus and submenus, including by keyboard. Checks each fault's effect on the run,
// and that inapplicable actions aren't offered.
import type { Page } from '@playwright/test';
import type { Operation } from '../pages/api';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

const node = async (player: Player, id: string) => (await player.view()).nodes.find((node) => node.id === id)!;
const link = async (player: Player, from: string, to: string) =>
  (await player.view()).links.find((link) => link.from === from && link.to === to)!;
const messagesOn = async (player: Player, from: string, to: string) =>
  (await player.view()).flights.filter((message) => message.from === from && message.to === to);

/** Selects an item of the open menu with the arrow keys and Enter. */
async function selectByKeyboard(page: Page, label: string) {
  await expect(page.getByRole('menuitem').first()).toBeFocused();
  for (let i = 0; i < 16; i++) {
    if ((await page.evaluate(() => document.activeElement?.getAttribute('aria-label'))) === label) break;
    await page.keyboard.press('ArrowDown');
  }
  await expect(page.getByRole('menuitem', { name: label, exact: true })).toBeFocused();
  await page.keyboard.press('Enter');
}

test('Drop and Drop all like this work by keyboard', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  const view = await player.stepUntil((view) => view.flights.length >= 2);
  const [first, second] = view.flights;
  const findMessage = async (id: string) => (await player.view()).flights.find((message) => message.id === id);

  await player.message(first.kind, first.from, first.to).first().focus();
  await page.keyboard.press('Enter');
  await selectByKeyboard(page, 'Drop');
  expect(await findMessage(first.id)).toBeUndefined();
  await expect(page.getByRole('menu')).toHaveCount(0);

  await player.message(second.kind, second.from, second.to).first().focus();
  await page.keyboard.press('Enter');
  await selectByKeyboard(page, 'Drop all like this');
  expect((await findMessage(second.id))?.doomed ?? true, 'the message will be dropped').toBe(true);
  expect((await link(player, second.from, second.to)).dropped).toEqual([second.kind]);
});

test('a message kind is dropped until it is let through', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  const view = await player.stepUntil((view) => view.flights.some((message) => message.kind === 'AppendEntries'));
  const { kind, from, to } = view.flights.find((message) => message.kind === 'AppendEntries')!;
  await player.choose(player.message(kind, from, to).first(), 'Drop all like this');
  const prefix = `${to} receives AppendEntries from ${from}`;
  const deliveriesSince = async (since: number) => {
    const events = await player.call<{ text: string }[]>('events', { from: since });
    return events.filter((event) => event.text.startsWith(prefix)).length;
  };
  const droppedAt = (await player.view()).event;
  await player.call('step', 40);
  expect(await deliveriesSince(droppedAt), 'none arrive while the filter is active').toBe(0);
  await player.choose(player.link(from, to), `Let ${kind} through`);
  expect((await link(player, from, to)).dropped).toEqual([]);
  const resumedAt = (await player.view()).event;
  await player.call('step', 300);
  expect(await deliveriesSince(resumedAt), 'delivery resumes').toBeGreaterThan(0);
});

test('a held link queues messages and delivers them on release', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!.id;
  const follower = leader === 'S1' ? 'S2' : 'S1';
  await player.choose(player.link(leader, follower), 'Hold all on this link');
  expect([(await link(player, leader, follower)).held, (await link(player, follower, leader)).held]).toEqual([true, true]);
  await player.call('step', 30);
  const waiting = await messagesOn(player, leader, follower);
  expect(waiting.length).toBeGreaterThan(0);
  expect(waiting.every((message) => message.held)).toBe(true);
  await player.choose(player.link(leader, follower), 'Release');
  const releasedIds = (await messagesOn(player, leader, follower)).map((message) => message.id);
  expect(releasedIds, 'releasing loses no messages').toEqual(waiting.map((message) => message.id));
  await player.call('step', 40);
  const remainingIds = (await messagesOn(player, leader, follower)).map((message) => message.id);
  expect(remainingIds.filter((id) => releasedIds.includes(id))).toEqual([]);
});

test('the latency form previews its distribution, and limited bandwidth queues messages', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!.id;
  const follower = leader === 'S1' ? 'S2' : 'S1';
  const linkButton = player.link(leader, follower);

  await player.choose(linkButton, 'Latency…');
  const shapes = [
    ['uniform', { Minimum: '40', Maximum: '120' }, 'uniform 40ms 120ms'],
    ['exponential', { Mean: '80' }, 'exponential 80ms'],
    ['Pareto', { Minimum: '40', Exponent: '2.5' }, 'pareto 40ms 2.5'],
    ['normal', { Mean: '60', 'Standard deviation': '15' }, 'normal 60ms 15ms'],
  ] as const;
  for (const [shape, fields, text] of shapes) {
    await player.form.getByRole('combobox', { name: 'Distribution', exact: true }).selectOption({ label: shape });
    for (const [label, value] of Object.entries(fields)) await player.form.getByLabel(label, { exact: true }).fill(value);
    await expect(player.form.getByRole('img', { name: `Density of ${text}`, exact: true })).toBeVisible();
  }
  await player.form.getByRole('button', { name: 'Set', exact: true }).click();
  expect((await link(player, follower, leader)).latency).toBe('normal 60ms 15ms');

  await player.choose(linkButton, 'Bandwidth…');
  await player.form.getByLabel('Rate', { exact: true }).fill('0');
  await player.form.getByRole('button', { name: 'Set', exact: true }).click();
  await expect(player.form).toContainText('Must be between 1B/s and 1000GB/s, or unlimited.');
  await player.form.getByLabel('Rate', { exact: true }).fill('1');
  await expect(player.form).toContainText('A 1000-byte message occupies the link for 1s.');
  await player.form.getByRole('button', { name: 'Set', exact: true }).click();
  expect((await link(player, leader, follower)).bandwidth).toBe('1KB/s');
  await player.call('step', 60);
  expect((await link(player, leader, follower)).queue).toBeGreaterThan(0);
});

test('a full disk blocks writes until it is freed', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.node('S2').focus();
  await page.keyboard.press('Enter');
  await selectByKeyboard(page, 'Disk');
  await expect(page.getByRole('menuitem', { name: 'Crash, keep unsynced writes', exact: true })).toBeFocused();
  await page.keyboard.press('ArrowLeft');
  await expect(player.menuItem('Disk')).toBeFocused();
  await page.keyboard.press('ArrowRight');
  await expect(page.getByRole('menuitem', { name: 'Crash, keep unsynced writes', exact: true })).toBeFocused();
  // A disk with zero latency can't be slowed down.
  await expect(player.menuItem('Slow the disk…')).toHaveCount(0);
  for (let i = 0; i < 2; i++) await page.keyboard.press('ArrowDown');
  await expect(player.menuItem('Fill the disk')).toBeFocused();
  await page.keyboard.press('Enter');
  expect((await node(player, 'S2')).diskFull).toBe(true);
  await player.call('step', 60);
  expect((await node(player, 'S2')).writing, 'a vote or term write is blocked').toBeGreaterThan(0);
  await player.chooseInSubmenu(player.node('S2'), 'Disk', 'Free the disk');
  expect((await node(player, 'S2')).diskFull).toBe(false);
  await player.call('step', 10);
  expect((await node(player, 'S2')).writing).toBe(0);

  await player.chooseInSubmenu(player.node('S2'), 'Disk', 'Disk latency…');
  await player.form.getByLabel('Duration', { exact: true }).fill('35');
  await player.form.getByRole('button', { name: 'Set', exact: true }).click();
  expect((await node(player, 'S2')).diskLatency).toBe(35_000);
  await player.chooseInSubmenu(player.node('S2'), 'Disk', 'Slow the disk…');
  await player.form.getByRole('textbox').fill('300');
  await player.form.getByRole('button', { name: 'Set', exact: true }).click();
  expect((await node(player, 'S2')).diskSlow).toBe(300);
});

test('a clock can jump and be synchronized with another', async ({ player }) => {
  await player.openSandbox('raft', '?at=30');
  await player.chooseInSubmenu(player.node('S2'), 'Clock', 'Jump clock…');
  await player.form.getByRole('combobox', { name: 'Direction', exact: true }).selectOption('backward');
  await player.form.getByRole('button', { name: 'Jump', exact: true }).click();
  expect((await node(player, 'S2')).offset).toBe(-5_000_000);
  await player.chooseInSubmenu(player.node('S2'), 'Clock', 'Synchronize clock…');
  await player.form.getByRole('combobox', { name: 'Reference clock', exact: true }).selectOption('S3');
  await player.form.getByRole('button', { name: 'Synchronize', exact: true }).click();
  const { offset, synced } = await node(player, 'S2');
  expect(synced!.with).toBe('S3');
  expect(Math.abs(offset), 'the error is at most half the round trip').toBeLessThanOrEqual(synced!.error);
});

test('a fast clock causes a later write to be lost', async ({ player }) => {
  await player.openSandbox('last-writer-wins');
  await player.choose(player.node('A'), 'Set clock…');
  await player.form.getByLabel('Offset', { exact: true }).fill('8');
  await player.form.getByRole('button', { name: 'Set', exact: true }).click();
  expect((await node(player, 'A')).offset).toBe(8_000_000);
  const resultOf = async (client: string) =>
    (await player.call<Operation[]>('history')).find((operation) => operation.process === client)?.result;
  const write = async (client: string, value: string) => {
    await player.choose(player.node(client), 'Write…');
    await player.form.getByLabel('Value', { exact: true }).fill(value);
    await expect(player.form.getByLabel('Operation', { exact: true })).toHaveValue(`write x=${value}`);
    await player.form.getByRole('button', { name: 'Send', exact: true }).click();
    for (let i = 0; i < 20 && (await resultOf(client)) !== 'ok'; i++) await player.press('One event forward');
    expect(await resultOf(client)).toBe('ok');
  };
  await write('C1', 'green');
  await player.stepUntil((view) => view.flights.every((message) => message.to !== 'B'), 40);
  await write('C2', 'violet');
  const verdict = (await player.view()).verdicts.find((verdict) => verdict.property === 'no-lost-acknowledged-write')!;
  expect(verdict.holds, verdict.why).toBe(false);
});

test('pausing the leader yields two leaders in different terms', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  const leaders = async () => (await player.view()).nodes.filter((node) => node.role === 'leader');
  const [oldLeader] = await leaders();
  await player.choose(player.node(oldLeader.id), 'Pause');
  await player.stepUntil((view) => view.nodes.filter((node) => node.role === 'leader').length === 2);
  await player.choose(player.node(oldLeader.id), 'Resume');
  const both = await leaders();
  expect(both).toHaveLength(2);
  expect(new Set(both.map((node) => node.epoch)).size, 'in different terms').toBe(2);
  const safety = (await player.view()).verdicts.find((verdict) => verdict.property === 'election-safety')!;
  expect(safety.holds, 'at most one leader per term').toBe(true);
});

test('nodes can join and leave only if the protocol supports it', async ({ page, player }) => {
  await player.openSandbox('last-writer-wins');
  const before = (await player.view()).nodes.length;
  await page.getByRole('button', { name: 'Add a node', exact: true }).click();
  const nodes = (await player.view()).nodes;
  expect(nodes).toHaveLength(before + 1);
  const joined = nodes.at(-1)!.id;
  await player.choose(player.node(joined), 'Remove');
  expect((await node(player, joined)).status).toBe('left');
  await player.openSandbox('raft');
  await expect(page.getByRole('button', { name: 'Workload', exact: true })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Add a node', exact: true })).toHaveCount(0);
});

test('Byzantine behavior can be enabled and disabled', async ({ player }) => {
  await player.openSandbox('paxos');
  const liar = (await player.view()).nodes.find((node) => node.lies.length > 0)!;
  await player.choose(player.node(liar.id), 'Lie…');
  await expect(player.form).toContainText(liar.lies[0].sentence);
  await player.form.getByRole('button', { name: 'Lie', exact: true }).click();
  expect((await node(player, liar.id)).lying).toBe(liar.lies[0].id);
  await player.choose(player.node(liar.id), 'Stop lying');
  expect((await node(player, liar.id)).lying).toBeNull();
});

test('a workload starts, counts its operations and stops', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  await page.getByRole('button', { name: 'Workload', exact: true }).click();
  const tool = page.getByRole('group', { name: 'Workload', exact: true });
  await tool.getByLabel('Requests per second', { exact: true }).fill('often');
  await tool.getByRole('button', { name: 'Start', exact: true }).click();
  await expect(tool).toContainText('`often/s` is not a number');
  expect((await player.view()).workload).toBeNull();
  await tool.getByLabel('Requests per second', { exact: true }).fill('100');
  await tool.getByRole('slider', { name: 'Compare and set', exact: true }).fill('0');
  await expect(tool).toContainText('workload open 100/s write 50% read 50% keys 10 zipf 0.99');
  await tool.getByRole('button', { name: 'Start', exact: true }).click();
  expect((await player.view()).workload!.text).toBe('open 100/s write 50% read 50% keys 10 zipf 0.99');
  await player.call('step', 100);
  const issued = (await player.view()).workload!.issued;
  expect(issued).toBeGreaterThan(5);
  expect(await player.call<Operation[]>('history')).toHaveLength(issued);
  await expect(tool.getByRole('status')).toContainText(`Operations so far: ${issued}.`);
  await expect(page.getByRole('button', { name: `Workload: ${issued} so far` })).toBeVisible();
  await tool.getByRole('button', { name: 'Stop', exact: true }).click();
  expect((await player.view()).workload).toBeNull();
});

test('menus open as bottom sheets on phones @phone', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=40');
  await player.showPane('Stage');
  await player.node('S1').tap();
  const menu = page.getByRole('menu');
  await expect(menu).toBeVisible();
  const box = (await menu.boundingBox())!;
  expect([box.x, Math.round(box.y + box.height)]).toEqual([0, 844]);
  expect(box.width).toBe(390);
  for (const item of await menu.getByRole('menuitem').all()) {
    expect((await item.boundingBox())!.height).toBeGreaterThanOrEqual(44);
  }
  await player.menuItem('Clock').tap();
  await player.menuItem('Jump clock…').tap();
  await expect(player.form.getByLabel('Jump by', { exact: true })).toBeFocused();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});

test('crashing a server, skewing a clock and dropping a message each take two taps @phone', async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await player.openSandbox('raft', '?at=1');
  await player.showPane('Stage');
  await player.node('S2').tap();
  await player.menuItem('Skew clock +5 s').tap();
  expect((await node(player, 'S2')).offset).toBe(5_000_000);
  await player.node('S2').tap();
  await player.menuItem('Crash').tap();
  expect((await node(player, 'S2')).status).toBe('down');

  // A tap that misses a message by a finger's width still catches it.
  await player.stepUntil((view) => view.flights.length === 1);
  const [message] = (await player.view()).flights;
  const miss = await player.message(message.kind, message.from, message.to).evaluate((button) => {
    const { x, y, width, height } = button.querySelector('.hit')!.getBoundingClientRect();
    const around = [...Array(16).keys()].map((step) => ({
      x: x + width / 2 + 40 * Math.cos((step * Math.PI) / 8),
      y: y + height / 2 + 40 * Math.sin((step * Math.PI) / 8),
    }));
    // The browser moves a tap onto a machine that is within a few pixels.
    const isGround = (x: number, y: number) => document.elementFromPoint(x, y)?.matches('.stage-field, .link *');
    return around.find(({ x, y }) => [-10, 10].every((dx) => isGround(x + dx, y - 10) && isGround(x + dx, y + 10)))!;
  });
  await page.touchscreen.tap(miss.x, miss.y);
  await player.menuItem('Drop').tap();
  expect((await player.view()).flights).toEqual([]);
});

test('pressing a moving message holds it until its menu closes', async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await player.openSandbox('raft', '?at=1&speed=0.001');
  await player.stepUntil((view) => view.flights.length > 0);
  const pauseButton = page.getByRole('button', { name: 'Pause', exact: true });
  await player.stage.locator('.message').last().hover({ force: true });
  await player.call('play');
  await page.mouse.down();
  await expect(pauseButton).toHaveCount(0);
  await page.mouse.up();
  await player.menuItem('Drop').click();
  await expect(pauseButton).toBeVisible();
});
