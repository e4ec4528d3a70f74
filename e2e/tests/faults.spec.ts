// Injecting faults with the tools and through menus, including by keyboard. Checks each fault's effect on the run,
// and that inapplicable actions aren't offered.
import type { Locator, Page } from '@playwright/test';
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
  await page.keyboard.press('Shift+Enter');
  await selectByKeyboard(page, 'Drop');
  expect(await findMessage(first.id)).toBeUndefined();
  await expect(page.getByRole('menu')).toHaveCount(0);

  await player.message(second.kind, second.from, second.to).first().focus();
  await page.keyboard.press('Shift+Enter');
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

test('a command sets an exact latency, and limited bandwidth queues messages', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!.id;
  const follower = leader === 'S1' ? 'S2' : 'S1';
  const linkButton = player.link(leader, follower);

  await player.chooseMore('Type a command…');
  const [command, digest] = [page.getByRole('combobox', { name: 'Command' }), await player.digest()];
  await expect(command).toBeFocused();
  await command.fill('crash S9');
  await command.press('Enter');
  await expect(page.getByRole('alert')).toContainText('S9');
  expect(await player.digest(), 'a refused command changes nothing').toBe(digest);
  await command.fill(`latency ${leader}<->${follower} normal 60ms 15ms`);
  await command.press('Enter');
  expect((await link(player, follower, leader)).latency).toBe('normal 60ms 15ms');

  await player.choose(linkButton, 'Bandwidth', '1 KB/s');
  expect((await link(player, leader, follower)).bandwidth).toBe('1KB/s');
  await player.call('step', 60);
  expect((await link(player, leader, follower)).queue).toBeGreaterThan(0);
});

test('a full disk blocks writes until it is freed', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.node('S2').focus();
  await page.keyboard.press('Shift+Enter');
  await selectByKeyboard(page, 'Disk');
  await expect(page.getByRole('menuitem', { name: 'Crash, keep unsynced writes', exact: true })).toBeFocused();
  await page.keyboard.press('ArrowLeft');
  await expect(player.menuItem('Disk')).toBeFocused();
  await page.keyboard.press('ArrowRight');
  await expect(page.getByRole('menuitem', { name: 'Crash, keep unsynced writes', exact: true })).toBeFocused();
  // A disk with zero latency can't be slowed down.
  await expect(player.menuItem('Slow the disk')).toHaveCount(0);
  for (let i = 0; i < 2; i++) await page.keyboard.press('ArrowDown');
  await expect(player.menuItem('Fill the disk')).toBeFocused();
  await page.keyboard.press('Enter');
  expect((await node(player, 'S2')).diskFull).toBe(true);
  await player.call('step', 60);
  expect((await node(player, 'S2')).writing, 'a vote or term write is blocked').toBeGreaterThan(0);
  await player.choose(player.node('S2'), 'Disk', 'Free the disk');
  expect((await node(player, 'S2')).diskFull).toBe(false);
  await player.call('step', 10);
  expect((await node(player, 'S2')).writing).toBe(0);

  await player.choose(player.node('S2'), 'Disk', 'Disk latency', '20 ms');
  expect((await node(player, 'S2')).diskLatency).toBe(20_000);
  await player.choose(player.node('S2'), 'Disk', 'Slow the disk', '10 times as slow');
  expect((await node(player, 'S2')).diskSlow).toBe(1_000);
});

test('a clock can jump and be synchronized with another', async ({ player }) => {
  await player.openSandbox('raft', '?at=30');
  await player.choose(player.node('S2'), 'Clock', 'Jump 5 s back');
  expect((await node(player, 'S2')).offset).toBe(-5_000_000);
  await player.choose(player.node('S2'), 'Clock', 'Step to S1’s time');
  const { offset, synced } = await node(player, 'S2');
  expect(synced!.with).toBe('S1');
  expect(Math.abs(offset), 'the error is at most half the round trip').toBeLessThanOrEqual(synced!.error);
});

test('a fast clock causes a later write to be lost', async ({ player }) => {
  await player.openSandbox('last-writer-wins');
  await player.choose(player.node('A'), 'Clock', 'Offset', '5.0 s fast');
  expect((await node(player, 'A')).offset).toBe(5_000_000);
  const resultOf = async (client: string) =>
    (await player.call<Operation[]>('history')).find((operation) => operation.process === client)?.result;
  const write = async (client: string, value: string) => {
    await player.choose(player.node(client), 'Request…');
    await player.form.getByLabel('Value', { exact: true }).fill(value);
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

test('nodes can join and leave only if the protocol supports it', async ({ player }) => {
  await player.openSandbox('last-writer-wins');
  const before = (await player.view()).nodes.length;
  await player.chooseMore('Add a node');
  const nodes = (await player.view()).nodes;
  expect(nodes).toHaveLength(before + 1);
  const joined = nodes.at(-1)!.id;
  await player.choose(player.node(joined), 'Remove');
  expect((await node(player, joined)).status).toBe('left');
  await player.openSandbox('raft');
  await player.chooseMore();
  await expect(player.menuItem('Workload')).toBeVisible();
  await expect(player.menuItem('Add a node')).toHaveCount(0);
});

test('Byzantine behavior can be enabled and disabled', async ({ player }) => {
  await player.openSandbox('paxos');
  const liar = (await player.view()).nodes.find((node) => node.lies.length > 0)!;
  await player.choose(player.node(liar.id), 'Lie');
  await player.page.getByRole('menuitem', { name: liar.lies[0].sentence }).click();
  expect((await node(player, liar.id)).lying).toBe(liar.lies[0].id);
  await player.choose(player.node(liar.id), 'Stop lying');
  expect((await node(player, liar.id)).lying).toBeNull();
});

test('a workload starts and stops', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  await player.chooseMore('Workload', '100 per second');
  await player.call('step', 200);
  expect((await player.call<Operation[]>('history')).length).toBeGreaterThan(5);
  await player.chooseMore('Workload', 'Stop');
  expect((await player.view()).workload).toBeNull();
});

test('More faults is a bottom sheet on phones @phone', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=40');
  await player.tool('More faults').tap();
  const menu = page.getByRole('menu');
  const box = (await menu.boundingBox())!;
  expect([box.x, box.width, Math.round(box.y + box.height)]).toEqual([0, 390, 844]);
  for (const item of await menu.getByRole('menuitem').all()) {
    expect((await item.boundingBox())!.height).toBeGreaterThanOrEqual(44);
  }
  await player.menuItem('Cut a link one way').tap();
  await player.menuItem('link S1 to S2').tap();
  expect([(await link(player, 'S1', 'S2')).cut, (await link(player, 'S2', 'S1')).cut]).toEqual([true, false]);
});

test('each tool takes two taps, and moves no machine @desktop @phone', { tag: '@core' }, async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto('sandbox/raft/');
  await player.ready();
  const place = () => player.node('S5').locator('.art').boundingBox();
  const use = async (tool: string, target: Locator) => {
    const before = await place();
    await player.tool(tool).click();
    await expect(player.tool(tool)).toHaveAttribute('aria-pressed', 'true');
    expect(await place()).toEqual(before);
    await player.tap(target);
  };
  const { flights } = await player.stepUntil((view) => view.flights.length > 0);
  const [{ id, kind, from, to }] = flights;
  await use('Drop packet', player.handle(new RegExp(`^Drop ${kind} from ${from} to ${to}`)));
  expect((await player.view()).flights.map((it) => it.id)).toEqual(flights.map((it) => it.id).filter((it) => it !== id));

  const clock = player.stage.getByRole('slider', { name: 'Clock of S2' });
  await use('Skew clock', clock);
  await expect(clock).toHaveAttribute('aria-valuetext', '×2');
  await page.getByRole('combobox', { name: 'Rate' }).selectOption({ label: '×4' });
  expect((await node(player, 'S2')).drift).toBe(3_000_000);
  await use('Pause server', player.handle('Pause S3'));
  await use('Crash server', player.handle('Crash S4'));
  await use('Partition', player.node('S1').locator('.art'));
  expect([(await link(player, 'S1', 'S2')).cut, (await link(player, 'S2', 'S3')).cut]).toEqual([true, false]);

  await player.tool('Partition').click();
  await expect(player.stage).toContainText('×4');
  for (const name of ['Resume S3', 'Restart S4', 'Heal']) await player.tap(player.handle(name));
  const { nodes, links } = await player.view();
  expect([nodes.every((it) => it.status === 'up'), links.some((it) => it.cut)]).toEqual([true, false]);
});

test('a write to an isolated leader is overwritten after healing', async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto('sandbox/raft/');
  await player.ready();
  const logOf = async (id: string) => JSON.stringify(await player.call('detail', id));
  await player.tool('Partition').click();
  await player.node('S1').press('Enter');
  await expect(page.getByText('Ana can still reach both sides')).toBeVisible();
  await player.handle('Add item').click();
  await player.perform('run 50ms\nrun until 2 leader');
  expect(await logOf('S1')).toContain('eggs');
  const rival = (await player.view()).nodes.find((it) => it.role === 'leader' && it.id !== 'S1')!.id;
  await page.getByRole('button', { name: 'Request…' }).click();
  await player.form.getByLabel('Value').fill('plums');
  await player.form.getByLabel('Send to', { exact: true }).selectOption({ label: `${rival}, leader` });
  await player.form.getByRole('button', { name: 'Send' }).click();
  await player.handle('Heal').click();
  await player.perform('run 600ms');
  expect((await logOf('S1')).match(/eggs|plums/)?.[0]).toBe('plums');
});

test('a tap on a machine inspects it, even with Crash chosen', async ({ player }) => {
  await player.openSandbox('raft', '?at=40');
  const digest = await player.digest();
  await player.tool('Crash server').click();
  await player.tap(player.node('S2'));
  await expect(player.inspector).toContainText('currentTerm');
  expect(await player.digest()).toBe(digest);
  await player.inspector.getByRole('button', { name: 'Crash', exact: true }).click();
  expect((await node(player, 'S2')).status).toBe('down');
});

test('a tap on a message stops the run until it has been dealt with', async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await player.openSandbox('raft', '?at=1&speed=0.001');
  const [{ id }] = (await player.stepUntil((view) => view.flights.length > 0)).flights;
  await page.locator(`#msg-${id.slice(1)}`).evaluate((message) => {
    (window as unknown as { faultline: { play(): void } }).faultline.play();
    message.dispatchEvent(new MouseEvent('click', { bubbles: true }));
  });
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  await player.inspector.getByRole('button', { name: 'Drop', exact: true }).click();
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
});

test('a fast lock service gives two holders, and the run stops to show them', async ({ page, player }) => {
  await page.goto('sandbox/lease-lock/');
  await player.ready();
  await player.tool('Skew clock').click();
  await player.stage.getByRole('slider', { name: /^Clock of Lock/ }).click();
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  expect((await player.view()).nodes.filter((it) => it.role === 'holder')).toHaveLength(2);
});
