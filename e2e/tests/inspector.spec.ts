// The side panel's tabs, and the names that Details uses.
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

/** Opens the explanation of the event at the cursor. */
async function explain(player: Player) {
  const panel = await player.inspect('Events');
  await panel.getByRole('button', { name: `Why event ${(await player.view()).event}`, exact: true }).click();
  await expect(panel.getByRole('heading', { level: 2 })).toBeFocused();
  return panel;
}

/** A script that elects a leader and completes one write. */
const WRITE = 'run until leader\ninvoke C1 write x=1\nrun 900ms';

test('a causal chain can be followed by keyboard to the client request', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.perform(WRITE);
  const [operation] = await player.call<{ call: string; returnedEvent: number | null }[]>('history');
  expect(operation.call).toBe('write x=1');
  expect(operation.returnedEvent).not.toBeNull();
  await player.call('seek', { event: operation.returnedEvent });
  const cursor = (await player.view()).event;
  expect(cursor).toBeGreaterThan(1);

  const panel = await explain(player);
  const heading = panel.getByRole('heading', { level: 2 });
  await expect(heading).toContainText(`Event ${cursor}`);
  await expectAccessible(page, 'an explanation', '.inspector');
  const causes = panel.getByRole('list', { name: 'Causes' }).getByRole('button');
  expect(await causes.count()).toBeGreaterThan(2);
  expect((await causes.last().boundingBox())!.x, 'the causes form a column').toBe((await causes.first().boundingBox())!.x);

  // Follow the causes one at a time. The chain includes the client's timer if it had to retry.
  await causes.first().focus();
  for (let i = 0; i < 40 && (await causes.count()) > 0; i++) {
    await expect(causes.first()).toBeFocused();
    const before = await heading.textContent();
    await page.keyboard.press('Enter');
    await expect(heading).not.toHaveText(before!);
  }
  await expect(panel.getByText('Ana is asked to write x=1')).toBeVisible();
  await expect(heading).toBeFocused();
  await expect(player.liveRegion).toContainText('Ana is asked to write x=1');
  expect((await player.view()).event, 'following causes does not move the cursor').toBe(cursor);

  // Effects lead forward again, and "Go to event" moves the cursor.
  await panel.getByRole('list', { name: 'Effects' }).getByRole('button').first().click();
  await expect(causes.first()).toContainText('Ana is asked to write x=1');
  await panel.getByRole('button', { name: /^Go to event/ }).click();
  await expect.poll(async () => (await player.view()).event).toBeLessThan(cursor);
  await panel.getByRole('button', { name: 'All events' }).click();
  await expect(panel.locator('[aria-current=true]')).toBeInViewport();
});

test('shows the fields that an event changed', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until candidate' }).catch(() => player.act({ script: 'run until leader' }));
  await player.act({ script: 'run until leader' });
  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!;
  const panel = await explain(player);
  await expect(panel.getByRole('heading', { name: `Changes on ${leader.id}` })).toBeVisible();
  const role = panel.getByRole('row', { name: /^role/ });
  await expect(role.locator('del')).toHaveText('candidate');
  await expect(role.locator('mark')).toHaveText('leader');
});

test('runs a node’s timer early, and shows the fields of a message', async ({ player }) => {
  await player.openSandbox('raft');
  const state = await player.inspect('State');
  await state.getByRole('button', { name: 'S2', exact: true }).click();
  await state.getByText('Next on this node').click();
  await state.getByRole('button', { name: 'Run now: S2’s election timer fires' }).click();
  await player.stepUntil((view) => view.flights.length > 0);
  await player.message('RequestVote', 'S2', 'S1').press('Enter');
  await expect(state.getByRole('heading')).toHaveText(/^RequestVote from S2 to S1\s*in flight/);
  await state.getByRole('button', { name: 'Deliver now' }).click();
  await player.inspect('Rules');
  await player.inspect('State');
  await expect(state.getByRole('heading')).toContainText('not in flight');
  await expect(state.getByRole('row', { name: 'term 1', exact: true })).toBeVisible();
});

test('six tabs fit in both languages, and each is accessible @desktop @phone', async ({ page, player }) => {
  for (const language of ['en', 'es']) {
    await player.openSandbox('raft', `?at=40&lang=${language}`);
    const list = page.locator('.inspector-tabs');
    await expect(list.getByRole('tab')).toHaveCount(6);
    expect(await list.evaluate((it) => it.scrollWidth - it.clientWidth), language).toBe(0);
  }
  for (const tab of await page.locator('.inspector-tabs > *').all()) {
    await tab.click();
    await expectAccessible(page, await tab.innerText(), '.inspector');
  }
});

test('the running simulation never overwrites what is being typed', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  const settings = await player.inspect('Settings');
  await settings.getByText('Cluster size and seed').click();
  for (const label of ['Seed', 'Servers']) {
    const field = settings.getByLabel(label, { exact: true });
    await field.clear();
    await player.call('step', 20);
    await page.keyboard.type('7');
    await player.call('step', 20);
    await expect(field).toHaveValue('7');
    await page.keyboard.press('Enter');
    await expect(field).toBeFocused();
  }
  expect((await player.view()).nodes.filter((node) => !node.client)).toHaveLength(7);
});

test('packet loss acts on the live run, follows the cursor, and survives a change of rule, size or seed', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=40');
  const loss = (await player.inspect('Settings')).getByRole('slider', { name: 'Packet loss' });
  await loss.press('End');
  expect((await player.view()).event).toBe(41);
  await player.perform('run 2s');
  expect((await player.view()).nodes.filter((node) => node.role === 'candidate')).toHaveLength(4);
  await expect(loss).toHaveAttribute('aria-valuetext', '100%');
  await player.call('seek', { event: 40 });
  await expect(loss).toHaveAttribute('aria-valuetext', '0%');
  await player.call('seek', { end: true });
  await player.inspector.getByRole('switch', { name: 'Persist vote' }).uncheck();
  expect((await player.view()).event).toBe(1);
  await expect(loss).toHaveAttribute('aria-valuetext', '100%');
  await page.locator('.sandbox-size button').first().click();
  await expect(loss).toHaveAttribute('aria-valuetext', '100%');
  await player.inspector.getByText('Cluster size and seed').click();
  const seed = player.inspector.getByLabel('Seed', { exact: true });
  await seed.fill('99');
  await seed.press('Enter');
  await expect(loss).toHaveAttribute('aria-valuetext', '100%');
  await player.inspector.getByRole('button', { name: 'Restore defaults' }).click();
  await expect(loss).toHaveAttribute('aria-valuetext', '0%');
});

test('the URL can lock the settings and hide the model checker', async ({ player }) => {
  await player.openSandbox('raft', '?lock=faults&hide=hints');
  await expect((await player.inspect('Settings')).getByRole('slider', { name: 'Packet loss' })).toBeDisabled();
  await expect(await player.inspect('Checks')).toContainText('At most one leader');
  await expect(player.inspector.getByRole('tab', { name: 'Model checker' })).toHaveCount(0);
});

test('Details uses the lesson’s names, and the API keeps the ids', { tag: '@core' }, async ({ page, player }) => {
  await player.openWorkbench('raft-commit', '?step=2');
  await player.perform('run until leader\ninvoke C1 write x=1');
  expect((await player.view()).because?.text).toContain('C1 is asked to write x=1');
  const events = await player.call<{ text: string }[]>('events', { from: 1 });
  expect(events.at(-1)?.text).toContain('C1 is asked to write x=1');
  await player.perform('run 100ms');
  await player.inspect('Diagram');
  await expect(player.spacetime.locator('.lane-name')).toHaveText(['S1', 'S2', 'S3', 'Ana']);
  for (const tab of ['State', 'Events', 'Checks'] as const) {
    await expect(await player.inspect(tab), tab).toContainText('Ana');
    await expect(page.getByRole('main'), tab).not.toContainText('C1');
  }
  await player.call('fork');
  await player.inspect('Compare');
  await expect(page.getByRole('rowheader', { name: 'Ana' })).toBeVisible();
  await player.stage.locator('#node-3').press('Enter');
  await expect(player.inspector.getByRole('heading')).toHaveText(/^Ana/);
});
