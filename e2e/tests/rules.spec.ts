// The rule card beside the stage, and a slider's aims.
import { expect, test } from '../pages/fixtures';

test('a repair edits the rule card without moving the options, and its run lights a line', async ({ page, player }) => {
  await player.openLesson('eight-fallacies', '?step=5');
  const rules = page.getByRole('region', { name: 'Rules' });
  const option = player.option('Never fall back, even if the page fails');
  const place = await option.boundingBox();
  await option.click();
  await expect(rules.getByRole('deletion')).toHaveText('resend it as plain text');
  await expect(rules.getByRole('insertion')).toHaveText('never use plain text');
  await expect(rules.locator('[aria-current]').first()).toBeVisible();
  expect(await option.boundingBox()).toEqual(place);
});

test('a phone shows one rule, and the rest after a tap', { tag: '@phone' }, async ({ page, player }) => {
  await page.setViewportSize({ width: 390, height: 750 });
  await player.openLesson('eight-fallacies', '?step=5');
  const lines = page.getByRole('region', { name: 'Rules' }).getByRole('listitem');
  await expect(lines).toHaveCount(1);
  await player.lessonButton('Rules').tap();
  await expect(lines).toHaveCount(2);
  await player.lessonButton('Show the choices').tap();
  await expect(lines).toHaveCount(1);
  await expect(player.option('Never fall back, even if the page fails')).toBeInViewport({ ratio: 1 });
});

test('a short window folds the card to one line instead of hiding a switch', async ({ page, player }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  const { steps } = await player.fetchLesson('paxos');
  await player.openLesson('paxos', `?step=${steps.findIndex((step) => step.playground) + 1}`);
  const rules = page.getByRole('region', { name: 'Rules' });
  await expect(rules.getByRole('listitem')).toHaveCount(1);
  for (const part of [rules, player.lesson.locator('.controls'), player.primaryButton]) await expect(part).toBeInViewport({ ratio: 1 });
  await player.lessonButton('Rules').click();
  await expect(rules.getByRole('listitem').nth(1)).toBeVisible();
  await expect(rules).toBeInViewport({ ratio: 0.99 });
  await page.setViewportSize({ width: 1366, height: 1100 });
  await expect(player.lessonButton('Rules')).toBeHidden();
});

test('a short window shows every choice of every blank', async ({ page, player }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await player.openDesign('paxos');
  await expect(page.locator('#blank-0')).toBeVisible();
  for (const blank of await page.locator('.blank').all()) {
    await blank.click();
    await expect(page.getByRole('menu')).toBeInViewport({ ratio: 0.99 });
    await page.getByRole('menuitemradio').last().click();
  }
});

test('the far end of a slider meets one aim and misses the other', async ({ player }) => {
  await player.openLesson('failure-detectors', '?step=3');
  await player.lesson.getByRole('slider', { name: 'Timeout' }).fill('4');
  await player.finishRun();
  await expect(player.lesson.locator('.ticked')).toContainText('false alarms');
  await expect(player.lesson.locator('.missed')).toContainText('caught');
});
