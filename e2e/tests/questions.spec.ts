// Questions that are answered from a list: where their answers and feedback appear, and what a learner can change meanwhile.
import type { Locator } from '@playwright/test';
import { expect, test } from '../pages/fixtures';
import { plainText } from '../pages/lesson';

/** Returns the boxes of the answers, relative to the question so that scrolling doesn't count. */
const boxes = (group: Locator) =>
  group.evaluate((group) => {
    const origin = group.getBoundingClientRect();
    return [...group.querySelectorAll('.answer')].map((answer) => {
      const { x, y, width, height } = answer.getBoundingClientRect();
      return [x - origin.x, y - origin.y, width, height].map(Math.round);
    });
  });

/** Asserts that nothing lies between an answer and the feedback that contains `text`. */
async function expectAttached(answer: Locator, text: string) {
  const feedback = answer.locator('+ .lesson-said');
  await expect(feedback).toContainText(text);
  const [above, below] = [(await answer.boundingBox())!, (await feedback.boundingBox())!];
  expect(Math.abs(below.y - above.y - above.height)).toBeLessThan(10);
}

// The answers are in a column in the first lesson, and in a row in the second.
for (const slug of ['message-loss', 'retries-and-backoff']) {
  test(`${slug}: a wrong answer stays where it was tapped, above its feedback`, async ({ player }) => {
    const { options } = (await player.fetchLesson(slug)).steps[0].prediction!;
    const wrong = options.findIndex((option) => !option.right);
    await player.openLesson(slug);
    const group = player.lesson.getByRole('group');
    const before = await boxes(group);
    await group.getByRole('button').nth(wrong).click();
    expect(await boxes(group)).toEqual(before);
    await player.skipToOutcome();
    await expectAttached(group.getByRole('button', { name: /, yours, wrong$/ }), plainText(options[wrong].feedback));
    const after = await boxes(group);
    expect(after.slice(0, wrong + 1)).toEqual(before.slice(0, wrong + 1));
    expect(after.map(([x, , ...size]) => [x, size])).toEqual(before.map(([x, , ...size]) => [x, size]));
    expect(after.map(([, y]) => y)).toEqual(after.map(([, y]) => y).sort((a, b) => a - b));
  });
}

test('no option of a choice moves when the next one is tried', async ({ player }) => {
  const { steps } = await player.fetchLesson('overload');
  const index = steps.findIndex((step) => step.dial?.buttons && !step.dial.repairs);
  const { dial } = steps[index];
  await player.openLesson('overload', `?step=${index + 1}`);
  const group = player.lesson.getByRole('group');
  for (const { label, text } of dial!.says!) {
    const before = await boxes(group);
    await player.option(label).click();
    expect(await boxes(group)).toEqual(before);
    await player.finishRun();
    await expectAttached(player.option(label), text);
  }
  const before = await boxes(group);
  await group.locator('.answer:not(.wrong)').click();
  await player.finishRun();
  await expect(group.getByRole('button', { name: /, right$/ })).toBeVisible();
  expect(await boxes(group)).toEqual(before);
});

test('a fault during a prediction is refused with a reason, however it is injected', { tag: '@core' }, async ({ page, player }) => {
  const [step] = (await player.fetchLesson('paxos')).steps;
  await player.openLesson('paxos');
  const [digest, notice, acceptor] = [await player.digest(), player.notice('Answer the question first'), player.node('A1')];
  await acceptor.click();
  await expect(player.stage.getByRole('note', { name: 'Answer the question first' })).toBeVisible();
  expect(await player.digest()).toBe(digest);
  const ways = {
    key: () => acceptor.press('c'),
    call: () => expect(player.act({ crash: 'A1' })).rejects.toThrow(/Answer the question first/),
    script: () => expect(player.act({ script: 'plan at 1s crash A1' })).rejects.toThrow(/Answer the question first/),
  };
  for (const [way, inject] of Object.entries(ways)) {
    await inject();
    await expect(notice, way).toBeVisible();
    expect(await player.digest(), way).toBe(digest);
    if (way !== 'script') await notice.getByRole('button').click();
  }
  await player.answerCorrectly(step);
  await expect(notice).toHaveCount(0);
  await player.act({ crash: 'A1' });
  await expect(acceptor).toHaveAccessibleName(/crashed/);
});

test('a quiz plays each run after its answer, and a retry keeps the first score', { tag: ['@desktop', '@phone'] }, async ({ player }) => {
  const { quiz } = await player.fetchLesson('paxos');
  const [heading, tile] = [player.lesson.getByRole('heading', { level: 1 }), player.lesson.getByRole('button', { name: /^Check yourself/ })];
  await player.openLesson('paxos', '?step=end');
  await tile.click();
  for (const isRight of [false, true]) {
    for (const [index, { options }] of quiz.entries()) {
      await expect(heading).toHaveText(`Question ${index + 1} of ${quiz.length}`);
      const option = options.find((option) => Boolean(option.right) === isRight)!;
      await player.option(plainText(option.text)).click();
      if (!isRight) await expectAttached(player.option(plainText(option.text)), plainText(option.feedback));
      if (!isRight && index === 1) {
        await expect(player.outcome).toContainText('Ana’s app proposes Bo', { timeout: 30_000 });
      }
      await player.primaryButton.click();
    }
    await expect(heading).toHaveText(`You got ${isRight ? quiz.length : 0} of ${quiz.length} right`);
    if (!isRight) await player.lessonButton('Try again').click();
  }
  await player.openLesson('paxos', '?step=end');
  await expect(tile).toContainText('5 of 5 right, 0 at first');
  expect((await player.status()).score).toBe(0);
});

test('the last step leads through the rule to a quiz that shows only each question’s own situation', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
  if (page.viewportSize()!.width < 700) await page.setViewportSize({ width: 390, height: 750 });
  const expectInSight = (locator: Locator) => expect(locator).toBeInViewport({ ratio: 0.99 });
  const { steps, quiz } = await player.fetchLesson('last-writer-wins');
  await player.openLesson('last-writer-wins', `?step=${steps.length}`);
  // A phone shows the playground's introduction first.
  while ((await player.primaryButton.textContent()) !== 'See the summary') await player.primaryButton.click();
  await player.primaryButton.click();
  await expectInSight(player.lesson.locator('.recap-rules ul').first());
  await expect(player.primaryButton).toHaveText('Take the quiz');

  const rules = player.lesson.getByRole('region', { name: 'Rules' });
  for (const [index, { options }] of quiz.entries()) {
    await expectInSight(player.primaryButton);
    await player.primaryButton.click();
    for (const { text } of options) await expectInSight(player.option(plainText(text)));
    // Only the first three questions have a situation to show, and the fourth is about the rules.
    if (index < 3) await expectInSight(player.node('Rome'));
    else await expect(page.locator('.scene:visible')).toHaveCount(0);
    await expect(rules).toBeHidden();
    await player.option(plainText(options.find((option) => !option.right)!.text)).click();
    await expectInSight(player.lesson.getByRole('button', { name: /, yours, wrong$/ }));
    await expectInSight(player.lesson.locator('.lesson-said'));
    await expectInSight(player.lesson.getByRole('button', { name: /, right$/ }));
    if (index === 3) await expect(rules).toBeVisible();
  }
});
