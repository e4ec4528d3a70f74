// Plays every lesson to its end in the browser, and tests each kind of step on a sample of lessons.
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import { allLessons, plainText, scriptLines } from '../pages/lesson';

/** Ignores an error. A wrong path may fail because it waits for something that never happens. */
const ignoreError = (error: unknown) => String(error);

// The lesson checks cover all goals without a browser. This samples one lesson per kind of interaction in
// running time: cutting the network, crashing a server, dropping a message and sending requests.
for (const slug of ['raft-elections', 'two-phase-commit', 'queueing']) {
  test(`${slug}: solutions meet their goals and wrong paths do not`, async ({ page, player }) => {
    const { steps } = await player.fetchLesson(slug);
    const goalIds: string[] = [];
    for (const [index, step] of steps.entries()) {
      // A task's solution lists moves rather than script commands, and a dare has no wrong path.
      if (step.moves || step.playground) continue;
      for (const goal of step.goals ?? []) {
        goalIds.push(goal.id);
        await player.openLesson(slug, `?step=${index + 1}`);
        if ((await player.status()).phase !== 'do') await player.answerCorrectly(step);
        // Skip the wrong path if an earlier goal's wrong path has already met this goal.
        const before = step.goals!.slice(0, step.goals!.indexOf(goal));
        if (!before.some((other) => other.wrong === goal.solution)) {
          await player.startAttempt();
          expect(await player.goalMet(goal.id), `${goal.id} initially`).toBe(false);
          await player.perform(goal.wrong).catch(ignoreError);
          expect(await player.goalMet(goal.id), `${goal.id} on the wrong path`).toBe(false);
        }
        await player.startAttempt();
        await player.perform(goal.solution);
        await expect.poll(() => player.goalMet(goal.id), { message: `${goal.id} solved` }).toBe(true);
      }
    }
    if (goalIds.length === 0) {
      // This lesson has sliders instead of goals.
      await player.openLesson(slug);
      await player.answerCorrectly(steps[0]);
    }
    await page.reload();
    await player.ready();
    await expect.poll(async () => (await player.status())?.goals.filter((goal) => goal.met).map((goal) => goal.id)).toEqual(goalIds);
    await player.openHome();
    await expect(page.getByRole('main').locator(`a[href="lesson/${slug}/"]`).last()).toContainText(/Step \d of \d|Done/);
  });
}

for (const slug of allLessons()) {
  test(`${slug} plays to its end without errors`, async ({ page, player }) => {
    // Every run is fast-forwarded, so animating between the clicks would only cost time.
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await player.openLesson(slug);
    await player.playToEnd();
    expect(await player.status()).toMatchObject({ phase: 'end', completed: true });
    await expect(player.primaryButton).toHaveText(/^Next: .|^All lessons$/);
  });
}

test('one tap plays the run and shows feedback on the stage and in the text', { tag: ['@desktop', '@phone'] }, async ({ page, player, isMobile }) => {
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

test('the outcome banner counts up, and is announced only once it is final', async ({ player }) => {
  const [step] = (await player.fetchLesson('caching')).steps;
  await player.openLesson('caching');
  const start = (await player.view()).event;
  await expect(player.outcome).toHaveText(/\b0$/);
  await expect(player.outcome).toHaveAttribute('aria-live', 'off');
  await player.answerCorrectly(step);
  // At 20 requests per second, about 20 arrive during the one-second refill.
  await expect(player.outcome).toHaveText(/^[12]\d\D/);
  await player.expectTone('bad');
  await expect(player.outcome).not.toHaveAttribute('aria-live');
  await player.call('seek', { event: start });
  await expect(player.outcome, 'the banner follows the timeline').toHaveText(/\b0$/);
  await player.expectTone('neutral');
});

test('a failed choice stays beside the one that works', { tag: ['@desktop', '@phone'] }, async ({ player }) => {
  const { steps } = await player.fetchLesson('caching');
  const index = steps.findIndex((step) => step.dial?.buttons);
  const { values, says } = steps[index].dial!;
  const options = values.map((value) => value.knob);
  const [failing, fix] = [says![0].knob, options.find((label) => says!.every(({ knob }) => knob !== label))!];
  const previous = player.stage.locator('.previous');
  await player.openLesson('caching', `?step=${index + 1}`);
  await player.option(failing).click();
  await player.finishRun();
  await expect(player.option(failing)).toHaveAccessibleName(`${failing}, wrong`);
  await player.expectTone('bad');
  await expect(previous).toHaveCount(0);
  const failedCount = (await player.outcome.textContent())!.match(/^\d+/)![0];
  await player.primaryButton.click();
  await expect(player.option(options.find((label) => label !== failing)!), 'the primary button leads to an untried option').toBeFocused();

  await player.option(fix).click();
  await player.finishRun();
  await expect(player.option(fix)).toHaveAccessibleName(`${fix}, right`);
  await player.expectTone('good');
  await expect(player.outcome).toHaveText(/^1\D/);
  await expect(previous.filter({ hasText: 'Earlier try' })).toBeInViewport();
  await expect(previous.filter({ hasText: new RegExp(`^${failedCount}\\s*queries`) })).toBeInViewport();
  await expect(player.node('Database'), 'only the current run is interactive').toHaveCount(1);
  await player.primaryButton.click();
  await expect(previous).toHaveCount(0);
});

test('a task can be failed, undone and solved', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
  const { steps } = await player.fetchLesson('caching');
  const index = steps.findIndex((step) => step.moves);
  const [goal] = steps[index].goals!;
  const [mistake] = goal.tries!;
  const feedback = player.lesson.locator('.lesson-said');
  await player.openLesson('caching', `?step=${index + 1}`);
  await expect(player.moves).toHaveCount(2);
  await expect(player.lessonButton('Undo')).toHaveCount(0);
  const [digest, labels] = [await player.digest(), await player.moves.allTextContents()];

  await player.makeMoves(mistake.by);
  await expect(feedback).toContainText(plainText(mistake.says));
  await expect(player.moves).toHaveCount(0);
  expect(await player.status()).toMatchObject({ phase: 'do', tries: 1 });
  for (const key of scriptLines(mistake.by).reverse()) {
    await player.lessonButton('Undo').click();
    await expect(player.move(key), 'an undone move is offered again').toBeEnabled();
  }
  await expect(feedback).toHaveCount(0);
  await expect(player.moves).toHaveText(labels);
  expect(await player.digest()).toBe(digest);

  // The moves can also be made on the stage: change the value, then let the Delete overtake the Set.
  for (const target of [player.node('Database'), ...[/^Delete/, /^Set/].map((name) => player.stage.getByRole('button', { name }))]) {
    await player.awaitDecision();
    await target.click();
    await player.finishRun();
  }
  await player.expectTone('bad');
  expect(await player.goalMet(goal.id)).toBe(true);
  await expect(page.getByRole('menu')).toHaveCount(0);
  await expect(player.primaryButton).toHaveText('Next');
  await page.reload();
  await player.ready();
  await expect.poll(() => player.goalMet(goal.id), 'the goal survives a reload').toBe(true);
});

test('the summary defines the terms, and its quiz keeps score', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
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
      await player.lessonButton('Show the run').click();
      await expect(player.node('Bo')).toBeVisible();
      await expectAccessible(page, 'an answered question');
    }
    await player.primaryButton.click();
  }
  await expect(heading).toHaveText(`You got ${quiz.length - 1} of ${quiz.length} right`);
  await player.primaryButton.click();
  await expect(heading).toHaveText(takeaway);
  await expect(heading).toBeFocused();
  await expect(tile).toContainText(`${quiz.length - 1} of ${quiz.length} right`);
  await expect(player.stage).toBeHidden();
});

test('feedback on a failed attempt survives scheduled events', async ({ page, player }) => {
  await player.openLesson('leases-and-fencing', '?step=6');
  // The first challenge opens with worker A's write in flight.
  await player.stage.getByRole('button', { name: /^draft/ }).press('Enter');
  await player.menuItem('Drop').click();
  const feedback = player.lesson.locator('.lesson-said');
  await expect(feedback).toContainText('A’s write is lost, so it can’t overwrite anything.');
  await expect(page.getByRole('button', { name: 'Play', exact: true }), 'playback is paused').toBeVisible();
  const before = (await player.view()).event;
  // B's lock request and write are scheduled, so they must not count as learner actions.
  await player.call('play');
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before + 6);
  await expect(feedback).toHaveCount(1);
  await expect(feedback).not.toHaveText(/Nothing more will happen/);
});

test('Details toggles the workbench without changing the run', async ({ page, player }) => {
  await player.openLesson('message-loss');
  await player.call('step', 3);
  const digest = await player.digest();
  const details = page.getByRole('button', { name: 'Details', exact: true });
  await expect(player.inspector).toHaveCount(0);
  await details.click();
  await expect(details).toHaveAttribute('aria-pressed', 'true');
  await expect(player.inspector).toBeVisible();
  await expect(player.spacetime).toBeVisible();
  expect(await player.digest()).toBe(digest);
  await page.reload();
  await player.ready();
  await expect(player.inspector, 'the setting persists').toBeVisible();
  await details.click();
  await expect(player.inspector).toHaveCount(0);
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
  test(`warns when storage is ${name} and keeps progress in memory`, async ({ page, player }) => {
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
