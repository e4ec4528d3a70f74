// What was done in a lesson's workbench is passed on: crash, loss, branch, link.
import type { Branch } from '../pages/api';
import { drawn, expect, test } from '../pages/journey';
import { Player } from '../pages/player';

test('a learner crashes the leader, loses a vote, sees a new leader, forks and shares', async ({ browser, baseURL, player }) => {
  await player.openWorkbench('raft-commit');
  await player.call('load', { protocol: 'raft', nodes: 5, seed: 3 });
  const { nodes } = await player.stepUntil((view) => view.nodes.some((node) => node.role === 'leader'));
  const leader = nodes.find((node) => node.role === 'leader')!.id;

  await player.choose(player.node(leader), 'Crash');
  await expect(player.node(leader)).toHaveAccessibleName(/crashed/);
  const voted = await player.stepUntil((view) => view.flights.some((flight) => flight.kind === 'RequestVoteReply'));
  const vote = voted.flights.find((flight) => flight.kind === 'RequestVoteReply')!;
  await player.choose(player.message('RequestVoteReply', vote.from, vote.to), 'Drop');
  await expect(player.message('RequestVoteReply', vote.from, vote.to)).toHaveCount(0);
  await expect(player.sentence).toContainText(vote.from);

  await player.stepUntil((view) => view.nodes.some((node) => node.role === 'leader' && node.status === 'up'));
  const after = await player.view();
  const next = after.nodes.find((node) => node.role === 'leader' && node.status === 'up')!.id;
  expect(next).not.toBe(leader);
  await expect(player.node(next)).toHaveAccessibleName(new RegExp(`^${next}, leader`));

  for (let i = 0; i < 3; i++) await player.press('One event back');
  expect((await player.view()).event).toBe(after.event - 3);
  await player.page.keyboard.press('f');
  await player.choose(player.node(next), 'Crash');
  await expect(player.branches.getByRole('listitem')).toHaveCount(2);
  const branches = await player.call<Branch[]>('branches');
  expect(branches.map((branch) => branch.current)).toEqual([false, true]);
  expect(branches[1].base).toBe(after.event - 3);

  await player.page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Share').click();
  const link = await player.page.getByRole('textbox', { name: 'Link to this run' }).inputValue();
  expect(link.startsWith(`${baseURL}lesson/raft-commit/#s=`)).toBe(true);
  // Whoever gets the link has another browser, without this one's storage.
  const theirs = await browser.newContext({ baseURL });
  const other = new Player(await theirs.newPage());
  await other.page.goto(link);
  await other.ready();
  await expect.poll(() => other.digest()).toBe(await player.digest());
  expect(await other.view()).toEqual(await player.view());
  await expect(other.timeline).toHaveAttribute('aria-valuetext', (await player.timeline.getAttribute('aria-valuetext'))!);
  await theirs.close();
});

/** Opens a sheet of free play, in a browser that refuses the clipboard when the returned function is called. */
async function copyIn(player: Player, sheet: 'Share' | 'Embed') {
  const { page } = player;
  await player.openSandbox('raft', '?at=60');
  const asked = await page.evaluateHandle(() => {
    const asked: { refuse?: () => void } = {};
    navigator.clipboard.writeText = () => new Promise((_, refuse) => (asked.refuse = refuse));
    return asked;
  });
  await page.getByRole('button', { name: sheet, exact: true }).click();
  if (sheet === 'Embed') await page.getByRole('button', { name: 'Copy', exact: true }).click();
  await page.waitForFunction((asked) => asked.refuse, asked);
  return async () => {
    await asked.evaluate((asked) => asked.refuse!());
    await drawn(page);
  };
}

for (const [sheet, field] of [['Share', 'Link to this run'], ['Embed', 'Text for your page']] as const) {
  test(`${sheet}: what the clipboard refuses is selected for the keyboard`, async ({ page, player }) => {
    const refuse = await copyIn(player, sheet);
    await refuse();
    await expect(page.getByRole('textbox', { name: field })).toBeFocused();
    await expect(player.sentence).toContainText('copy it with the keyboard');
  });

  test(`${sheet}: a late refusal leaves the focus with whoever has gone on`, async ({ page, player }) => {
    const refuse = await copyIn(player, sheet);
    const elsewhere = page.getByRole('button', { name: `Close ${sheet}`, exact: true });
    await elsewhere.focus();
    await refuse();
    await expect(elsewhere).toBeFocused();
    await expect(player.sentence).toContainText('Not copied');
  });
}
