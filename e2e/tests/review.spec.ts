// Spaced review: a missed question returns at the end of another lesson, and again a chapter later. It never
// blocks progress.
import { axeViolations } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import { type Option, plainText } from '../pages/lesson';
import type { Player } from '../pages/player';

const card = (player: Player) => player.lesson.getByRole('region', { name: 'Review', exact: true });

async function finishLesson(player: Player, slug: string) {
  await player.openLesson(slug);
  await expect(card(player), 'no review at the start of a lesson').toHaveCount(0);
  await player.skipToEnd();
}

async function answer(player: Player, option: Option) {
  await card(player).getByRole('button', { name: 'Answer it', exact: true }).click();
  await card(player).getByRole('button', { name: plainText(option.text), exact: true }).click();
}

test('a missed question returns until answered correctly, then once more a chapter later', { tag: '@core' }, async ({ page, player }) => {
  const lesson = await player.fetchLesson('idempotency-keys');
  const step = lesson.steps.findIndex((step) => step.prediction);
  const { options } = lesson.steps[step].prediction!;
  const [right, wrong] = [options.find((option) => option.right)!, options.find((option) => !option.right)!];
  await player.openLesson('idempotency-keys', `?step=${step + 1}`);
  await player.option(plainText(wrong.text)).click();
  await player.skipToEnd();
  await expect(card(player)).toHaveCount(0);

  // Postpone it in the next lesson.
  await finishLesson(player, 'partial-failure');
  await expect(card(player)).toContainText(lesson.title);
  expect(await axeViolations(page)).toEqual([]);
  await card(player).getByRole('button', { name: 'Not now', exact: true }).click();
  await expect(card(player)).toHaveCount(0);

  // Another wrong answer is marked as such and links to its step.
  await finishLesson(player, 'eight-fallacies');
  await answer(player, wrong);
  await expect(card(player).getByRole('button', { name: /, yours, wrong$/ })).toBeVisible();
  await card(player).getByRole('link', { name: 'Revisit this step', exact: true }).click();
  await player.ready();
  await player.expectStep(step + 1, (await player.status()).steps);

  // Two correct answers in different chapters retire the question.
  await finishLesson(player, 'lamport-clocks');
  await answer(player, right);
  await card(player).getByRole('button', { name: 'Close', exact: true }).click();
  await finishLesson(player, 'gossip');
  await answer(player, right);
  await finishLesson(player, 'swim');
  await expect(card(player)).toHaveCount(0);
});

test('the home page offers a missed question without scrolling @desktop @phone', async ({ page, player }) => {
  const lesson = await player.fetchLesson('idempotency-keys');
  const step = lesson.steps.findIndex((step) => step.prediction);
  const { options } = lesson.steps[step].prediction!;
  await player.openLesson('idempotency-keys', `?step=${step + 1}`);
  await player.option(plainText(options.find((option) => !option.right)!.text)).click();
  await player.openHome();
  const review = page.getByRole('region', { name: '1 question to review' });
  await expect(review).toBeInViewport({ ratio: 1 });
  await review.getByRole('button', { name: 'Answer it' }).press('Enter');
  await review.getByRole('button', { name: plainText(options.find((option) => option.right)!.text), exact: true }).press('Enter');
  expect(await axeViolations(page)).toEqual([]);
  await review.getByRole('button', { name: 'Close' }).press('Enter');
  await expect(review).toHaveCount(0);
  await expect(page.getByRole('link', { name: /^Continue/ })).toBeFocused();
});
