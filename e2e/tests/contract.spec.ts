// The public contract: accessible names and URL parameters that assistive technology, course pages and tests
// rely on.
import { expect, test } from '../pages/fixtures';
import type { TransportButton } from '../pages/player';

test('Details has all contract names', { tag: '@core' }, async ({ page, player }) => {
  await player.openWorkbench('raft-elections');
  for (const region of [player.stage, player.inspector]) await expect(region).toBeVisible();
  const view = await player.stepUntil((view) => view.nodes.some((node) => node.role === 'leader'));
  const leader = view.nodes.find((node) => node.role === 'leader')!;
  await expect(player.stage.getByRole('button', { name: new RegExp(`^${leader.id}, leader`) })).toBeVisible();
  for (const node of view.nodes) await expect(player.node(node.id)).toHaveCount(1);
  const servers = view.nodes.filter((node) => !node.client);
  for (const a of servers) for (const b of servers) {
    if (a.id !== b.id) await expect(player.link(a.id, b.id)).toHaveCount(1);
  }
  const withMessages = await player.stepUntil((view) => view.flights.length > 0);
  for (const { kind, from, to } of withMessages.flights) await expect(player.message(kind, from, to)).not.toHaveCount(0);

  const transport: TransportButton[] = ['Play', 'One event forward', 'One event back', 'To the start', 'To the end'];
  for (const name of transport) await expect(page.getByRole('button', { name, exact: true })).toBeVisible();
  await expect(player.timeline).toBeVisible();
  await expect(player.speed).toBeVisible();
  for (const name of ['Crash server', 'Drop packet', 'Skew clock', 'Partition', 'Pause server']) await expect(player.tool(name)).toHaveAttribute('aria-pressed');
  await expect(await player.inspect('State')).toBeVisible();
  await player.inspect('Sequence');
  await expect(player.spacetime).toBeVisible();
  await expect(await player.showBranches()).toBeVisible();
  await expect(page.getByRole('heading', { level: 1 })).toHaveCount(1);
  await expect(player.liveRegion).toHaveCount(1);
});

test('a lesson has its contract names and at most eight controls besides the answers', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player, isMobile }) => {
  await player.openLesson('message-loss');
  await expect(player.stage).toBeVisible();
  await expect(player.lesson.getByRole('heading', { level: 1 })).toBeVisible();
  await expect(page.getByRole('heading', { level: 1 })).toHaveCount(1);
  await player.expectStep(1, (await player.status()).steps);
  await expect(page.getByRole('link', { name: 'All lessons', exact: true })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Details', exact: true })).toHaveAttribute('aria-pressed', 'false');
  await expect(player.timeline, 'there is nothing to replay yet').toBeHidden();
  await expect(player.lesson.getByRole('group').getByRole('button').first()).toBeVisible();
  const controls = await page.locator(':is(button, a, input, select):visible:not(.answer)').count();
  expect(controls).toBeLessThanOrEqual(8);
  await expect(page.getByRole('tab')).toHaveCount(0);

  await player.answerCorrectly((await player.fetchLesson('message-loss')).steps[0]);
  await expect(player.outcome).toBeVisible();
  // A phone unfolds the playback controls when the learner pauses.
  if (isMobile) for (const button of ['Play', 'Pause'] as const) await player.press(button);
  for (const name of ['Replay', 'Play', 'One event back', 'One event forward']) await expect(page.getByRole('button', { name, exact: true })).toBeVisible();
  await expect(player.timeline).toBeVisible();

  await page.getByRole('button', { name: 'More', exact: true }).click();
  const items = await page.getByRole('menu').getByRole('menuitem').allTextContents();
  expect(items.map((item) => item.trim())).toEqual(['Share', 'Embed', 'Sandbox', 'Present', 'Theme', 'Keys']);
  await page.keyboard.press('Escape');
  await expect(page.getByRole('button', { name: 'More', exact: true })).toBeFocused();
});

test('menus offer every applicable action', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.stepUntil((view) => view.flights.length > 0);
  const { kind, from, to } = (await player.view()).flights[0];
  const items = async (target: ReturnType<typeof player.node>) => {
    await target.press('Shift+Enter');
    await expect(page.getByRole('menu')).toBeVisible();
    const names = await page.getByRole('menu').getByRole('menuitem').allTextContents();
    await page.keyboard.press('Escape');
    await expect(page.getByRole('menu')).toHaveCount(0);
    return names.map((name) => name.replace('›', '').trim());
  };
  // Contract items come first, and other actions may follow.
  const expectPrefix = (actual: string[], prefix: string[]) => expect(actual.slice(0, prefix.length)).toEqual(prefix);
  const node = ['Crash', 'Pause', 'Clock', 'Slow down'];
  const message = ['Deliver now', 'Drop', 'Delay', 'Duplicate'];
  const link = ['Cut', 'Cut one way', 'Lose packets', 'Duplicate packets', 'Preserve order', 'Latency'];
  expect(await items(player.node('S1'))).toEqual(expect.arrayContaining(node));
  expectPrefix(await items(player.message(kind, from, to).first()), message);
  expectPrefix(await items(player.link('S1', 'S3')), link);
  await player.act({ pause: 'S1' });
  await player.act({ crash: 'S2' });
  await player.act({ cut: ['S1', 'S3'] });
  expect(await items(player.node('S1'))).toContain('Resume');
  expectPrefix(await items(player.node('S2')), ['Restart', 'Restart with empty disk']);
  expect(await items(player.link('S1', 'S3'))).toContain('Heal');
});

test('the live region, event list and diagram describe an event identically', async ({ player }) => {
  await player.openSandbox('raft', '?at=4');
  await player.inspect('Sequence');
  await player.press('One event forward');
  const { because, event } = await player.view();
  await expect(player.liveRegion).toHaveText(because!.text);
  await expect(player.spacetime.getByRole('button', { name: because!.text, exact: true }).and(player.page.locator(`[data-event="${event}"]`))).toHaveCount(1);
  const events = await player.inspect('Events');
  await expect(events.locator('[aria-current=true]')).toHaveAccessibleName(because!.text);
  await events.getByRole('button').first().click();
  expect((await player.view()).event, 'clicking an event seeks to it').toBeLessThan(event);
});

test('URL parameters are applied', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft', '?seed=7&at=25&speed=0.1&theme=dark');
  expect((await player.view()).event).toBe(25);
  expect((await player.call<{ scenario: { seed: number } }>('run')).scenario.seed).toBe(7);
  await expect(player.speed).toHaveValue('0.1');
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  await player.openSandbox('raft', '?at=0.2s');
  const { time, next } = await player.view();
  expect(time).toBeLessThanOrEqual(200_000);
  expect(next[0].due, 'all events up to that time have run').toBeGreaterThan(200_000);

  await player.openEmbed('message-loss', '?view=spacetime&controls=play');
  await expect(player.stage).toHaveCount(0);
  await expect(player.spacetime).toBeVisible();
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  await expect(page.getByRole('button', { name: 'One event forward', exact: true })).toHaveCount(0);
  await player.openEmbed('message-loss', '?view=both&controls=none');
  await expect(player.stage).toBeVisible();
  await expect(player.spacetime).toBeVisible();
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toHaveCount(0);
});
