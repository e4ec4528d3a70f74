// The Why panel traces an event, message or state back to its causes without moving the cursor.
import { expect, test } from '../pages/fixtures';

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

  const panel = await player.inspect('Why');
  const heading = panel.getByRole('heading', { level: 2 });
  await expect(heading).toContainText(`Event ${cursor}`);
  await expect(panel.getByText(/^Root cause:/)).toBeVisible();
  const causes = panel.getByRole('list', { name: 'Causes' }).getByRole('button');
  expect(await causes.count()).toBeGreaterThan(2);

  // Follow the causes one at a time. The chain includes the client's timer if it had to retry.
  await causes.first().focus();
  for (let i = 0; i < 40 && (await causes.count()) > 0; i++) {
    await expect(causes.first()).toBeFocused();
    const before = await heading.textContent();
    await page.keyboard.press('Enter');
    await expect(heading).not.toHaveText(before!);
  }
  await expect(panel.getByText('No earlier event caused this. Origin: a client request.')).toBeVisible();
  await expect(panel.getByText('C1 is asked to write x=1')).toBeVisible();
  await expect(heading).toBeFocused();
  await expect(player.liveRegion).toContainText('C1 is asked to write x=1');
  expect((await player.view()).event, 'following causes does not move the cursor').toBe(cursor);

  // Effects lead forward again, and "Go to event" moves the cursor.
  await panel.getByRole('list', { name: 'Effects' }).getByRole('button').first().click();
  await expect(panel.getByRole('heading', { name: /^Changes on/ })).toBeVisible();
  await panel.getByRole('button', { name: /^Go to event/ }).click();
  await expect.poll(async () => (await player.view()).event).toBeLessThan(cursor);
  await panel.getByRole('button', { name: 'Follow the cursor' }).click();
  await player.press('One event forward');
  await expect(heading).toContainText(`Event ${(await player.view()).event}`);
});

test('shows the fields that an event changed', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until candidate' }).catch(() => player.act({ script: 'run until leader' }));
  await player.act({ script: 'run until leader' });
  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!;
  const panel = await player.inspect('Why');
  await expect(panel.getByRole('heading', { name: `Changes on ${leader.id}` })).toBeVisible();
  const role = panel.getByRole('row', { name: /^role/ });
  await expect(role.locator('del')).toHaveText('candidate');
  await expect(role.locator('mark')).toHaveText('leader');
});

test('shows a message’s lifecycle after it is dropped', async ({ player }) => {
  await player.openSandbox('raft');
  await player.stepUntil((view) => view.flights.length > 1);
  const [message, other] = (await player.view()).flights;
  await player.choose(player.message(message.kind, message.from, message.to).first(), 'Drop');
  await player.inspect('Events');
  await player.inspector.getByRole('button', { name: `Why event ${(await player.view()).event}`, exact: true }).click();
  const panel = player.inspector.getByRole('tabpanel');
  await panel.getByRole('button', { name: `Inspect ${message.id}` }).click();
  const lifecycle = panel.getByRole('list', { name: `Lifecycle of ${message.kind} from ${message.from} to ${message.to}` });
  await expect(lifecycle.getByRole('listitem')).toHaveText([/^sent by/, /^lost.*is dropped/]);
  await expect(panel.getByText(/^Dropped manually after/)).toBeVisible();
  await player.act({ script: 'run 100ms' });
  await expect(lifecycle).toBeVisible();
  expect((await player.view()).flights.some((candidate) => candidate.id === other.id)).toBe(false);
});

test('shows how a node reached its state', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  const view = await player.view();
  const leader = view.nodes.find((node) => node.role === 'leader')!;
  const state = await player.inspect('State');
  await state.getByRole('button', { name: leader.id, exact: true }).click();
  const toggle = state.getByRole('button', { name: `How ${leader.id} reached this state` });
  await expect(toggle).toHaveAttribute('aria-expanded', 'false');
  await toggle.click();
  const changes = state.getByRole('list', { name: `How ${leader.id} reached this state` });
  const role = changes.getByRole('button', { name: /^role leader/ });
  await expect(role).toContainText('was candidate');
  await expect(role).toContainText(`event ${view.event}`);
  const term = changes.getByRole('button', { name: /^term 1/ });
  await expect(term).toContainText('timer fires');
  await term.click();
  await expect(state.getByText('No earlier event caused this').or(state.getByText('Root cause: a timer.'))).toBeVisible();
  expect((await player.view()).event).toBe(view.event);
});
