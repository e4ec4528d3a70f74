// The campaign of puzzles: the map, stars, hints and shared links.
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

const FIRST = 'puzzles/charge-her-twice/';
const stars = (page: Page, within: string) => page.locator(within).getByRole('img', { name: /of 3 stars$/ });

async function winAtPar(player: Player) {
  const request = player.handle(/^(?!Drop ).* from Ana to Bank/).first();
  for (const handle of [player.handle('Pay $30'), player.handle(/^Time out /), request, request]) {
    await handle.press('Enter');
    await player.finishRun();
  }
}

test('a win at par earns three stars on the map, and can be shared', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player }) => {
  await page.goto('puzzles/');
  await expectAccessible(page, 'puzzles');
  await page.getByRole('link', { name: 'Play the first puzzle' }).click();
  await player.ready();
  await expect(player.lesson.getByText('The bank treats every request as a new payment.')).toBeVisible();
  await expect(player.lesson.getByRole('link', { name: 'Lesson: Idempotency keys' })).toBeVisible();
  await winAtPar(player);
  await expect(stars(page, '.puzzle-win')).toHaveAccessibleName('3 of 3 stars');

  await player.primaryButton.press('Enter');
  await player.leaveIntro();
  await player.option('Number each payment, and skip repeats').press('Enter');
  await player.finishRun();
  await expect(player.lesson.getByText('Fixed.')).toBeAttached();
  await player.primaryButton.press('Enter');
  await expect(player.primaryButton).toHaveText(/^Next: /);
  await expectAccessible(page, 'puzzle result');
  const link = async (name: string) => {
    await player.lessonButton(name).click();
    return page.locator('#puzzle-link').inputValue();
  };
  const [challenge, solution] = [await link('Challenge a friend'), await link('Share my solution')];

  await page.getByRole('link', { name: 'Map of puzzles' }).click();
  await expect(stars(page, '[data-puzzle="charge-her-twice"]')).toHaveAccessibleName('3 of 3 stars');
  await expect(page.getByRole('link', { name: /^Next: / })).toBeVisible();

  await page.evaluate(() => localStorage.clear());
  await page.goto(challenge);
  await expect(player.lesson.getByText('A friend won in 4 moves. Can you match that?')).toBeVisible();
  await page.goto(solution);
  await player.ready();
  await player.lessonButton('Watch their solution').press('Enter');
  await player.finishRun();
  await player.expectTone('bad');
  await expect(stars(page, '.puzzle-score')).toHaveAccessibleName('0 of 3 stars');
});

test('a hint says what it costs, and then costs it', async ({ page, player }) => {
  await page.goto(FIRST);
  await player.ready();
  const hint = player.lesson.getByText('The phone can’t tell a slow message from a lost one.');
  await player.lessonButton('Hint').click();
  await expect(player.lesson.getByText(/^A hint limits this puzzle to two stars/)).toBeVisible();
  await expect(hint).toBeHidden();
  await player.lessonButton('Hint').click();
  await expect(hint).toBeVisible();
  await page.reload();
  await player.ready();
  await winAtPar(player);
  await expect(stars(page, '.puzzle-win')).toHaveAccessibleName('2 of 3 stars');
});

test('a defense counts attempts across a reload, and can be handed in', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
  const release = async (stamp: RegExp) => {
    await player.ready();
    await expect(page.locator('#blank-0')).toBeAttached();
    await player.leaveIntro();
    await player.fillBlanks([stamp, /milliseconds/, /store it/]);
    await player.lessonButton('Release the gremlin').click();
  };
  await page.goto('puzzles/second-thoughts/?attempts=3');
  await expect(page.locator('.puzzle-friend')).toContainText('A friend needed 3 attempts.');
  await release(/my own clock/);
  await page.reload();
  await release(/phone’s clock/);
  await player.lessonButton('Skip to the end').click();
  await expect(stars(page, '.puzzle-win')).toHaveAccessibleName('2 of 3 stars');
  await player.primaryButton.press('Enter');
  await expect(page.locator('.puzzle-result')).toContainText('You beat the gremlin in 2 attempts.');

  await page.goto('homework/new/');
  await page.getByRole('checkbox', { name: /^Second thoughts/ }).check();
  await page.getByLabel('Title', { exact: true }).fill('Clocks');
  await expect(page.getByLabel('Link for students')).toHaveValue(/title=Clocks&/);
  await page.goto(await page.getByLabel('Link for students').inputValue());
  await page.getByLabel('Student ID').fill('ana');
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'Solve Second thoughts' }).click();
  await release(/phone’s clock/);
  await player.lessonButton('Skip to the end').click();
  await expect(page.locator('.homework-badge')).toHaveText('Saved');
});

test('a damaged link gets a warning, and the puzzle still works', async ({ page, player }) => {
  await page.goto(`${FIRST}?solution=0-9`);
  await expect(player.notice(/The link may have been cut off/)).toBeVisible();
  await expect(player.handle('Pay $30')).toBeVisible();
});

test('a lesson leads to its puzzles', async ({ page, player }) => {
  await player.openLesson('idempotency-keys', '?step=end');
  await page.getByRole('link', { name: 'Puzzle Charge her twice' }).click();
  await expect(page).toHaveURL(new RegExp(`${FIRST}$`));
});
