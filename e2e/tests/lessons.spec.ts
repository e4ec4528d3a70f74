// Plays lessons to their end in the browser, and tests each kind of step.
import type { Locator } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import { allLessons, plainText } from '../pages/lesson';

// The lesson checks cover all dares without a browser. This samples one lesson per kind of interaction in
// running time: cutting the network, crashing a server, dropping a message and sending requests.
for (const slug of ['raft-elections', 'idempotency-keys', 'queueing']) {
  test(`${slug}: solutions meet their dares, which survive a reload`, { tag: slug === 'idempotency-keys' ? '@core' : [] }, async ({ page, player }) => {
    const { steps } = await player.fetchLesson(slug);
    const index = steps.findLastIndex((step) => step.playground);
    const goalIds = steps[index].goals!.map((goal) => goal.id);
    for (const goal of steps[index].goals!) {
      await player.openLesson(slug, `?step=${index}`);
      // Turn the page and pause in one task, before any virtual time passes.
      await player.lesson.getByRole('heading', { level: 1 }).evaluate((heading) => {
        heading.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', shiftKey: true, bubbles: true }));
        (window as unknown as { faultline: { pause(): void } }).faultline.pause();
      });
      await player.expectStep(index + 1, (await player.status()).steps);
      expect(await player.goalMet(goal.id), `${goal.id} initially`).toBe(false);
      await player.perform(goal.solution);
      await expect.poll(() => player.goalMet(goal.id), { message: `${goal.id} solved` }).toBe(true);
    }
    await page.reload();
    await player.ready();
    await expect.poll(async () => (await player.status())?.goals.filter((goal) => goal.met).map((goal) => goal.id)).toEqual(goalIds);
    await player.openHome();
    await expect(page.getByRole('main').locator(`a[href="lesson/${slug}/"]`).last()).toContainText(/Step \d of \d|Done/);
  });
}

for (const slug of allLessons()) {
  test(`${slug} plays to its end without errors`, { tag: slug === 'paxos' ? '@core' : [] }, async ({ page, player }) => {
    // Every run is fast-forwarded, so animating between the clicks would only cost time.
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await player.openLesson(slug);
    await player.playToEnd();
    expect(await player.status()).toMatchObject({ phase: 'end', completed: true });
    await expect(player.nextLessonLink).toHaveText(/^Next: .|^All lessons$/);
  });
}

test('one tap plays the run and shows feedback on the stage and in the text', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player, isMobile }) => {
  await player.openLesson('message-loss');
  const [step] = (await player.fetchLesson('message-loss')).steps;
  const wrong = step.prediction!.options.findIndex((option) => !option.right);
  const before = (await player.view()).event;
  await player.lesson.locator('.answer').nth(wrong).click();
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before);
  await expect(player.lesson.getByRole('button', { name: /, yours, wrong$/ })).toBeVisible();
  await expect(player.lesson.getByRole('button', { name: /, right$/ })).toBeVisible();
  await player.expectTone('bad');
  // On a phone, the note and the outcome share one band, and the outcome has the last word.
  await expect(page.getByRole('note')).toHaveCount(isMobile ? 0 : 1);
  await expect(player.lesson.locator('.lesson-why')).toBeVisible();
  await expect(player.primaryButton).toHaveText('Next');
  expect((await player.status()).answers).toEqual([expect.objectContaining({ step: 1, right: false })]);
});

test('the outcome banner counts up, and is announced only when its words change', async ({ player }) => {
  const [step] = (await player.fetchLesson('consistent-hashing')).steps;
  await player.openLesson('consistent-hashing');
  const start = (await player.view()).event;
  await expect(player.outcome).toHaveText('20 keys on 4 servers');
  await player.answerCorrectly(step);
  await expect(player.outcome).toHaveText(/^16\s*of 20 keys had to move/);
  await player.expectTone('bad');
  await expect(player.outcome).not.toHaveAttribute('aria-live');
  await player.call('seek', { event: (await player.view()).event - 1 });
  await expect(player.outcome).toHaveText(/^1\d\s*of 20 keys have moved/);
  const counted = await player.outcome.textContent();
  while ((await player.outcome.textContent()) === counted) await player.call('seek', { event: (await player.view()).event - 1 });
  await expect(player.outcome).toHaveText(/of 20 keys have moved/);
  await expect(player.outcome).toHaveAttribute('aria-live', 'off');
  await player.call('seek', { event: start });
  await expect(player.outcome, 'the banner follows the timeline').toHaveText('20 keys on 4 servers');
  await player.expectTone('neutral');
});

test('the choice that works strikes out a failed one', { tag: ['@core', '@desktop', '@phone'] }, async ({ player }) => {
  const { steps } = await player.fetchLesson('overload');
  const index = steps.findIndex((step) => step.dial?.buttons && !step.dial.repairs);
  const { values, says } = steps[index].dial!;
  const options = values.map((value) => value.label);
  const [failing, fix] = [says![0].label, options.find((label) => says!.every((feedback) => feedback.label !== label))!];
  const previous = player.stage.locator('.banner .struck');
  await player.openLesson('overload', `?step=${index + 1}`);
  await player.leaveIntro();
  await player.option(failing).click();
  await player.finishRun();
  await expect(player.option(failing)).toHaveAccessibleName(`${failing}, wrong`);
  await player.expectTone('bad');
  await expect(previous).toHaveCount(0);
  await player.primaryButton.click();
  const next = options[(options.indexOf(failing) + 1) % options.length];
  await expect(player.option(next), 'the primary button leads to the next untried option').toBeFocused();

  await player.option(fix).click();
  await player.finishRun();
  await expect(player.option(fix)).toHaveAccessibleName(`${fix}, right`);
  await player.expectTone('good');
  await expect(player.outcome).toContainText('The job slowed');
  await expect(previous).toBeInViewport();
  await player.primaryButton.click();
  await expect(previous).toHaveCount(0);
});

test('a task can be failed, undone and solved', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
  const { steps } = await player.fetchLesson('caching');
  const index = steps.findIndex((step) => step.goals?.[0].id === 'stale-set');
  const [goal] = steps[index].goals!;
  const feedback = player.lesson.locator('.lesson-said');
  const [ask, score, set, invalidation] = ['Refresh', 'Goal!', /^Set\b/, /^Delete\b/].map((name) => player.handle(name));
  const play = async (moves: Locator[]) => {
    for (const move of moves) {
      await move.click();
      await player.finishRun();
    }
  };
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await player.openLesson('caching', `?step=${index + 1}`);
  await expect(player.lessonButton('Undo')).toHaveCount(0);
  const digest = await player.digest();

  const mistake = [score, invalidation, ask, set];
  await play(mistake);
  await expect(feedback).toContainText(plainText(goal.tries![0].says));
  expect(await player.status()).toMatchObject({ phase: 'do', tries: 1 });
  for (const move of mistake.reverse()) {
    await player.lessonButton('Undo').click();
    await expect(move, 'an undone move is offered again').toBeVisible();
  }
  await expect(feedback).toHaveCount(0);
  expect(await player.digest()).toBe(digest);

  // Change the value after it has been read, and let the Delete overtake the Set.
  await play([ask, score, invalidation, set]);
  await player.expectTone('bad');
  expect(await player.goalMet(goal.id)).toBe(true);
  await expect(page.getByRole('menu')).toHaveCount(0);
  await expect(player.primaryButton).toHaveText('Now fix it');
  await page.reload();
  await player.ready();
  await expect.poll(() => player.goalMet(goal.id), 'the goal survives a reload').toBe(true);
});

test('the summary defines the terms, and its quiz keeps score', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player }) => {
  const { takeaway, recap, quiz } = await player.fetchLesson('message-loss');
  const heading = player.lesson.getByRole('heading', { level: 1 });
  const tile = player.lesson.getByRole('button', { name: /^Check yourself/ });
  await player.openLesson('message-loss');
  await player.skipToEnd();
  await expect(heading).toHaveText(takeaway);
  await expect(player.lesson.locator('.recap-term')).toHaveText(recap.terms.map(({ name, definition }) => `${name}: ${definition}`));
  await expect(player.stage).toBeHidden();
  await expect(tile).toContainText(`${quiz.length} questions`);

  await tile.click();
  for (const [index, { options }] of quiz.entries()) {
    await expect(heading).toHaveText(`Question ${index + 1} of ${quiz.length}`);
    await expect(heading).toBeFocused();
    await expect(player.primaryButton, 'a question must be answered first').toBeHidden();
    // Miss only the first question.
    const option = options.find((option) => Boolean(option.right) === (index > 0))!;
    await player.option(plainText(option.text)).click();
    await expect(player.lesson.locator('.lesson-said')).toContainText(plainText(option.feedback));
    await expect(player.lesson.getByRole('button', { name: /, yours, wrong$/ })).toHaveCount(index > 0 ? 0 : 1);
    if (index === 0) {
      await expect(player.node('Bo')).toBeVisible();
      await expectAccessible(page, 'an answered question');
    }
    await player.primaryButton.click();
  }
  await expect(heading).toHaveText(`You got ${quiz.length - 1} of ${quiz.length} right`);
  await expect(player.primaryButton).toHaveText(/^Next: /);
  await player.lessonButton('Summary').click();
  await expect(player.primaryButton).toHaveText(/^Next: /);
  await expect(heading).toHaveText(takeaway);
  await expect(heading).toBeFocused();
  await expect(tile).toContainText(`${quiz.length - 1} of ${quiz.length} right`);
  await expect(player.stage).toBeHidden();
});

const storageFailures: [string, () => void, RegExp][] = [
  [
    'forbidden',
    () => {
      Object.defineProperty(window, 'localStorage', {
        get() {
          throw new DOMException('The operation is insecure.', 'SecurityError');
        },
      });
    },
    /is blocking storage/,
  ],
  [
    'full',
    () => {
      Storage.prototype.setItem = () => {
        throw new DOMException('The quota has been exceeded.', 'QuotaExceededError');
      };
    },
    /storage is full/,
  ],
];
for (const [name, breakStorage, notice] of storageFailures) {
  test(`warns when storage is ${name} and keeps progress in memory`, { tag: '@core' }, async ({ page, player }) => {
    await page.addInitScript(breakStorage);
    await player.openLesson('leases-and-fencing');
    await player.lesson.locator('.answer').first().click();
    await expect(player.lesson.getByText(notice)).toBeVisible();
    await page.keyboard.press('Shift+ArrowRight');
    await player.expectStep(2, (await player.status()).steps);
    await page.keyboard.press('Shift+ArrowLeft');
    await expect(player.lesson.locator('.answer.mine')).toHaveCount(1);
    await player.openHome();
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  });
}

test('a button in the header returns to the previous step', async ({ page, player }) => {
  await player.openLesson('leases-and-fencing');
  const { steps } = await player.status();
  const previous = page.getByRole('button', { name: 'Previous step' });
  for (const width of [1440, 390]) {
    await page.setViewportSize({ width, height: 750 });
    await expect(previous).toBeHidden();
    await page.keyboard.press('Shift+ArrowRight');
    await player.expectStep(2, steps);
    await previous.click();
    await player.expectStep(1, steps);
  }
});

test('Skip ignores a double click, and updates the step in the URL', async ({ page, player }) => {
  await player.openLesson('idempotency-keys', '?step=3');
  await player.lessonButton('Skip').dispatchEvent('click', { detail: 2 });
  await expect(page).toHaveURL(/\?step=3$/);
  await player.lessonButton('Skip').click();
  await expect(page).toHaveURL(/\?step=4$/);
});
