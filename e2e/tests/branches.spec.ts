// Listing, renaming and comparing branches.
import type { Branch } from '../pages/api';
import { expect, test } from '../pages/fixtures';

test('comparing two branches reports their first difference', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.stepUntil((view) => view.flights.length > 1);
  const { event, flights } = await player.view();
  const [message] = flights;
  await player.act({ script: 'run 200ms' });
  await player.call('seek', { event });
  await player.choose(player.message(message.kind, message.from, message.to).first(), 'Drop');
  await player.act({ script: 'run 200ms' });
  await expect((await player.showBranches()).getByRole('listitem')).toHaveCount(2);

  await page.getByRole('button', { name: 'Compare', exact: true }).click();
  const tab = page.getByRole('tab', { name: 'Compare', exact: true });
  await expect(tab).toHaveAttribute('aria-selected', 'true');
  await expect(tab).toBeFocused();
  const panel = page.getByRole('tabpanel', { name: 'Compare' });
  const summary = panel.getByRole('status');
  await expect(summary).toContainText(`The runs are the same up to event ${event} at`);
  const dropped = `${message.kind} from ${message.from} to ${message.to} \\(term 1\\) is dropped`;
  await expect(summary).toHaveText(new RegExp(`Next in B: ${dropped}\\.$`));
  await expect(panel.getByRole('img', { name: /^Branches A and B on a shared time axis/ })).toBeVisible();

  await expect(panel.getByRole('figure').getByRole('img')).toHaveCount(2);
  const finalState = panel.getByRole('table', { name: 'Final state' });
  const length = finalState.getByRole('row', { name: /^length/ });
  const branches = await player.call<Branch[]>('branches');
  await expect(length.getByRole('cell')).toHaveText(branches.map((branch) => new RegExp(`^${branch.length} events`)));
  await expect(finalState.getByRole('row', { name: /at most one leader/i }).getByRole('cell')).toHaveText([/holds/, /holds/]);

  // Swapping the branches swaps A and B in the summary.
  await panel.getByRole('combobox', { name: 'Branch A' }).selectOption({ index: 1 });
  await panel.getByRole('combobox', { name: 'Branch B' }).selectOption({ index: 0 });
  await expect(summary).toHaveText(new RegExp(`Next in A: ${dropped}\\. Next in B: `));
  await panel.getByRole('combobox', { name: 'Branch A' }).selectOption({ index: 0 });
  await expect(summary).toContainText('where both end.');
});

test('branches can be renamed, selected and collapsed by keyboard', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=12');
  const keys = page.keyboard;
  await keys.press('ArrowLeft');
  await keys.press('f');
  await keys.press('ArrowRight');
  await keys.press('b');
  await page.getByRole('button', { name: 'Rename', exact: true }).press('Enter');
  const field = page.getByRole('textbox', { name: /^Name of branch 2/ });
  await expect(field).toBeFocused();
  await keys.type('the calm one');
  await keys.press('Enter');
  await expect(page.getByRole('button', { name: 'Rename', exact: true })).toBeFocused();
  await expect(player.branches.getByRole('button', { name: /^Branch 2 of 2, 12 events: the calm one$/ })).toBeVisible();
  expect((await player.call<Branch[]>('branches'))[1].label).toBe('the calm one');

  await page.getByRole('button', { name: '2 branches' }).press('Enter');
  await expect(player.branches).toBeHidden();
  await keys.press('b');
  await expect(player.branches.getByRole('button', { name: /^Branch 2 of 2/ })).toBeFocused();
  await keys.press('Shift+Tab');
  await keys.press('Enter');
  await expect.poll(async () => (await player.call<Branch[]>('branches'))[0].current).toBe(true);
});
