// The Raft sandbox: changing a knob restarts the run, menu actions inject their faults, and invalid actions
// are rejected with a reason.
import type { Operation } from '../pages/api';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

const node = async (player: Player, id: string) => (await player.view()).nodes.find((node) => node.id === id)!;
const link = async (player: Player, from: string, to: string) =>
  (await player.view()).links.find((link) => link.from === from && link.to === to)!;

test('changing a knob restarts the run and announces it', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft', '?at=40');
  expect((await player.view()).event).toBe(40);
  await player.setKnob('Election min', '200ms');
  await expect(player.liveRegion).toContainText('election-min is 200ms. The run has restarted.');
  expect((await player.view()).event).toBe(0);
  const run = await player.call<{ scenario: { set: [string, string][] } }>('run');
  expect(run.scenario.set).toContainEqual(['election-min', '200ms']);
  const changed = await player.call<unknown>('step', 40).then(() => player.digest());

  await player.setKnob('Election min', 'soon');
  await expect(page.getByRole('alert')).toContainText('election-min');
  expect(await player.digest(), 'an invalid value leaves the run unchanged').toBe(changed);

  await page.getByRole('button', { name: 'Restore defaults', exact: true }).click();
  await player.call('step', 40);
  expect(await player.digest()).not.toBe(changed);
  await player.setKnob('Seed', '43');
  await expect(player.liveRegion).toContainText('Seed 43. The run has restarted.');
});

test('node menu actions inject their faults', { tag: '@core' }, async ({ player }) => {
  await player.openSandbox('raft', '?at=60');
  const s2 = player.node('S2');
  await player.choose(s2, 'Crash');
  expect((await node(player, 'S2')).status).toBe('down');
  await player.choose(s2, 'Restart');
  expect((await node(player, 'S2')).status).toBe('up');
  await player.choose(s2, 'Crash');
  await player.choose(s2, 'Restart with empty disk');
  expect((await node(player, 'S2')).status).toBe('up');
  await expect(player.liveRegion).toContainText('empty disk');
  await player.choose(s2, 'Pause');
  expect((await node(player, 'S2')).status).toBe('paused');
  await expect(s2).toHaveAccessibleName(/paused/);
  await player.choose(s2, 'Resume');
  expect((await node(player, 'S2')).status).toBe('up');
  await player.choose(s2, 'Clock', 'Jump 5 s forward');
  expect((await node(player, 'S2')).offset).toBe(5_000_000);
  await player.choose(s2, 'Slow down', '2 times as slow');
  expect((await node(player, 'S2')).slow).toBe(200);
});

test('message menu actions inject their faults', async ({ player }) => {
  await player.openSandbox('raft');
  const view = await player.stepUntil((view) => view.flights.length >= 4);
  const [first, second, third, fourth] = view.flights;
  const locate = (message: { kind: string; from: string; to: string }) => player.message(message.kind, message.from, message.to).first();
  const findMessage = async (id: string) => (await player.view()).flights.find((message) => message.id === id);

  await player.choose(locate(first), 'Deliver now');
  expect(await findMessage(first.id)).toBeUndefined();
  await player.choose(locate(second), 'Drop');
  expect(await findMessage(second.id)).toBeUndefined();
  await player.choose(locate(third), 'Delay', '100 ms');
  expect((await findMessage(third.id))!.due).toBe(third.due + 100_000);
  await player.choose(locate(fourth), 'Duplicate');
  const copies = (await player.view()).flights.filter(
    (message) => message.kind === fourth.kind && message.from === fourth.from && message.to === fourth.to,
  );
  expect(copies).toHaveLength(2);
});

test('link menu actions inject their faults', async ({ player }) => {
  await player.openSandbox('raft', '?at=30');
  const linkButton = player.link('S1', 'S3');
  await player.choose(linkButton, 'Cut');
  expect([(await link(player, 'S1', 'S3')).cut, (await link(player, 'S3', 'S1')).cut]).toEqual([true, true]);
  await player.choose(linkButton, 'Heal');
  expect([(await link(player, 'S1', 'S3')).cut, (await link(player, 'S3', 'S1')).cut]).toEqual([false, false]);
  await player.choose(linkButton, 'Cut one way');
  expect([(await link(player, 'S1', 'S3')).cut, (await link(player, 'S3', 'S1')).cut]).toEqual([true, false]);
  await player.choose(linkButton, 'Heal');
  await player.choose(linkButton, 'Lose packets', '30%');
  expect((await link(player, 'S3', 'S1')).loss).toBe('30%');
  await player.choose(linkButton, 'Duplicate packets', '10%');
  expect((await link(player, 'S1', 'S3')).duplication).toBe('10%');
  await player.choose(linkButton, 'Preserve order');
  expect((await link(player, 'S1', 'S3')).fifo).toBe(true);
  await player.choose(linkButton, 'Latency', '100 ms');
  expect((await link(player, 'S1', 'S3')).latency).toBe('constant 100ms');
});

test('a client write completes', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  await player.choose(player.node('C1'), 'Request…');
  await player.form.getByLabel('Value').fill('41');
  await player.form.getByRole('button', { name: 'Send' }).click();
  const findWrite = async () => (await player.call<Operation[]>('history')).find((operation) => operation.call.includes('41'));
  expect(await findWrite()).toMatchObject({ process: 'C1', result: null, returned: null });
  await player.speed.selectOption({ label: '×0.5' });
  await player.press('Play');
  await expect.poll(async () => (await findWrite())?.result).toBe('ok');
  await player.press('Pause');
  const done = (await findWrite())!;
  expect(done.returned!).toBeGreaterThan(done.invoked);
});

test('invalid actions are rejected with a reason and change nothing', async ({ player }) => {
  await player.openSandbox('raft', '?at=30');
  const before = await player.view();
  const invalidActions: [object, RegExp][] = [
    [{ crash: 'S9' }, /unknown node S9; expected one of: S1, S2/],
    [{ restart: 'S1' }, /S1.*(is not|not) (down|crashed)|S1 is (up|running)/i],
    [{ drop: 'm99999' }, /m99999/],
    [{ drop: 17 }, /expected a message ID/],
    [{ cut: ['S1'] }, /expected a link as a pair/],
    [{ invoke: 'C1', operation: 'frobnicate' }, /`frobnicate` is not a valid operation: expected `write x=1`/],
    [{ script: 'drop S1->S9 AppendEntries' }, /S9/],
    [{ script: 'crash S1\ncrash S2' }, /one/i],
    [{ explode: 'S1' }, /act expects an object with one of: .*\bdrop, .*\bcrash, /],
    [{}, /act expects an object with one of/],
  ];
  for (const [argument, error] of invalidActions) {
    await expect(player.act(argument), JSON.stringify(argument)).rejects.toThrow(error);
  }
  expect(await player.view()).toEqual(before);
});

test('the first move starts an embed, but never ends a pause that the learner chose', async ({ page, player }) => {
  await page.goto('embed/free/raft/');
  await player.ready();
  await expect(player.button('Play')).toBeVisible();
  await player.handle('Add item').click();
  await player.press('Pause');
  await player.tool('Crash server').click();
  await player.handle('Crash S2').click();
  await expect(player.handle('Restart S2')).toBeVisible();
  await expect(player.button('Play')).toBeVisible();
});
