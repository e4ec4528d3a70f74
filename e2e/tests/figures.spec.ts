// Lanes and graphs in the browser. The frame check covers their geometry.
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';

test('a graph keeps the colors of its edges, and has a text alternative', async ({ page, player }) => {
  await player.openLesson('availability', '?step=3');
  expect(await player.playStep((await player.fetchLesson('availability')).steps[2])).toBe(true);
  const strokes = await player.stage.locator('.edge').evaluateAll((edges) => edges.map((edge) => getComputedStyle(edge).stroke));
  expect(new Set(strokes).size).toBeGreaterThan(1);
  await expect(player.stage.getByRole('img', { name: /Stock/ })).toBeVisible();
  await expectAccessible(page, 'a graph');
});

test('lanes fill as the run plays', { tag: '@core' }, async ({ page, player }) => {
  await player.openLesson('mapreduce', '?step=5');
  const bars = player.stage.locator('.lane-bar');
  const before = await bars.count();
  await player.answerCorrectly((await player.fetchLesson('mapreduce')).steps[4]);
  await expect.poll(() => bars.count()).toBeGreaterThan(before);
  await expectAccessible(page, 'lanes');
});

test('the code for figures is fetched only by lessons that draw one', async ({ page, player }) => {
  const urls: string[] = [];
  page.on('request', (request) => urls.push(request.url()));
  const hasFetched = () => urls.some((url) => url.includes('/stage-logs-'));
  await player.openLesson('message-loss');
  await player.answerCorrectly((await player.fetchLesson('message-loss')).steps[0]);
  expect(hasFetched()).toBe(false);
  await player.openLesson('total-order');
  expect(hasFetched()).toBe(true);
});

test('a copy waits between two logs, and a tap puts it in its slot', async ({ page, player }) => {
  await player.openLesson('kafka', '?step=6');
  await page.getByRole('button', { name: /^Yes, even/ }).click();
  await player.stage.getByRole('button', { name: /Order milk/ }).click();
  const logs = player.stage.getByRole('img', { name: /^Log/ });
  await expect(logs).toHaveAccessibleName(/milk.*Broker 2: offset 0 tea #1\./);
  await player.stage.getByRole('button', { name: /^milk from Broker 1 to Broker 2/ }).click();
  await expect(logs).toHaveAccessibleName(/Broker 2: .*offset 1 milk/);
  await expectAccessible(page, 'logs');
});
