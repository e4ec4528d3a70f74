// Exporting, importing and clearing a learner's progress.
import { Exchange } from '../pages/exchange';
import { expect, test } from '../pages/fixtures';

test('progress can be exported, cleared, imported and undone', { tag: '@core' }, async ({ page, player }) => {
  await player.openLesson('partial-failure', '?step=2');
  await page.keyboard.press('Shift+ArrowRight');
  const { steps } = await player.status();
  await player.expectStep(3, steps);
  await player.openHome();
  const card = page.getByRole('main').locator('#lessons a[href="lesson/partial-failure/"]');
  await expect(card).toContainText(`Step 3 of ${steps}`);
  const row = page.getByRole('region', { name: 'Your progress', exact: true });
  const button = (name: string) => row.getByRole('button', { name, exact: true });

  const saved = await new Exchange(page).download(() => button('Export progress').click());
  expect(saved.name).toBe('faultline-progress.json');
  expect(JSON.parse(saved.content.toString()).lessons['partial-failure'].reached).toBe(2);

  await button('Clear progress').click();
  await expect(card).not.toContainText('Step');
  await expect(row.getByRole('status')).toHaveText('Progress cleared.');
  await expect(button('Undo')).toBeFocused();
  await player.openHome();
  await expect(card).not.toContainText('Step');
  await expect(button('Clear progress')).toBeDisabled();
  await expect(button('Undo')).toHaveCount(0);

  const importFile = async (name: string, content: string) => {
    const chooser = page.waitForEvent('filechooser');
    await button('Import progress…').click();
    await (await chooser).setFiles({ name, mimeType: 'application/json', buffer: Buffer.from(content) });
  };
  for (const invalid of ['nonsense', '{"version":1}', '{"version":1,"lessons":5}', '{"lessons":{"x":{}}}']) {
    await importFile('other.json', invalid);
    await expect(row.getByRole('status')).toHaveText('Couldn’t import other.json: it isn’t a Faultline progress file. Your progress is unchanged.');
    await importFile('newer.json', '{"version":99,"lessons":{}}');
    await expect(row.getByRole('status')).toContainText('it was saved by a newer version of Faultline');
  }
  await importFile('mine.json', saved.content.toString());
  await expect(row.getByRole('status')).toHaveText('Added the progress in mine.json to yours.');
  await expect(card).toContainText(`Step 3 of ${steps}`);
  await importFile('phone.json', '{"version":1,"lessons":{"paxos":{"completed":true}}}');
  const paxos = page.locator('#lessons a[href="lesson/paxos/"]');
  await expect(paxos).toContainText('Done');
  await expect(card, 'an import loses nothing').toContainText(`Step 3 of ${steps}`);
  await button('Undo').press('Enter');
  await expect(paxos).not.toContainText('Done');
  await expect(row.getByRole('status')).toHaveText('Change undone.');
});
