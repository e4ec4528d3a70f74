// A lesson on a phone, which shows one card of text at a time.
import { execFileSync } from 'node:child_process';
import { findCli } from '../pages/cli';
import { expect, test, waitForRender } from '../pages/fixtures';
import { plainText } from '../pages/lesson';
import type { Player } from '../pages/player';

const PHONE = { tag: '@phone' };
const WHOLLY = { ratio: 1 };
const LINE_HEIGHT = 22;

test.beforeEach(async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 750 });
});

/** Opens a step once its text has settled, and returns its contents. */
async function openStep(player: Player, slug: string, number: number) {
  await player.openLesson(slug, `?step=${number}`);
  await expect(player.page.locator('.lazy[aria-busy]')).toHaveCount(0);
  await player.page.evaluate(() => document.fonts.ready);
  await waitForRender(player.page);
  return (await player.fetchLesson(slug)).steps[number - 1];
}

test('a wrong guess shows its correction and explanation, one tap from the next step', PHONE, async ({ player }) => {
  const { options } = (await openStep(player, 'quorums', 2)).prediction!;
  const wrong = options.findLast((option) => !option.right)!;
  const stage = await player.stage.boundingBox();
  await player.leaveIntro();
  await player.option(plainText(wrong.text)).tap();
  await player.skipToOutcome();
  for (const part of ['.answer.wrong', '.lesson-said', '.answer.right', '.lesson-why']) {
    await expect(player.lesson.locator(part)).toBeInViewport(WHOLLY);
  }
  await player.lessonButton('Choices').tap();
  await expect(player.lesson.getByRole('group').getByRole('button')).toHaveCount(options.length);
  await expect(player.lesson.locator('.lesson-why')).toBeHidden();
  await player.lessonButton('Result').tap();
  expect(await player.stage.boundingBox()).toEqual(stage);
  await player.primaryButton.tap();
  await expect.poll(async () => (await player.status()).step).toBe(3);
});

test('on a small phone, the introduction has its own card, and what doesn’t fit scrolls', PHONE, async ({ page, player }) => {
  await page.setViewportSize({ width: 320, height: 568 });
  await openStep(player, 'message-loss', 1);
  await player.lessonButton('Show the choices').tap();
  await expect(player.lesson.locator('.lesson-prose')).toBeHidden();
  await player.lesson.locator('.answer').last().tap();
  await player.skipToOutcome();
  await waitForRender(page);
  await expect(player.lesson.locator('.lesson-page')).toHaveJSProperty('scrollTop', 0);
  await player.lesson.locator('.lesson-why').scrollIntoViewIfNeeded();
  await expect(player.lesson.locator('.lesson-why')).toBeInViewport({ ratio: 0.9 });
  await expect(player.primaryButton).toBeInViewport(WHOLLY);
});

test('a hint that crowds the introduction off the task stays in front', PHONE, async ({ page, player }) => {
  await page.setViewportSize({ width: 390, height: 1000 });
  await openStep(player, 'quorums', 1);
  await page.addStyleTag({ content: '.hints { min-height: 300px; }' });
  await player.lessonButton('Hint').tap();
  await expect(player.lessonButton('Intro')).toBeVisible();
  await expect(player.lesson.locator('.hints')).toBeVisible();
});

test('a definition opens above the text, without moving it', PHONE, async ({ player }) => {
  await openStep(player, 'quorums', 1);
  const [prose, definition] = [player.lesson.locator('.lesson-prose'), player.lesson.locator('.definition').first()];
  const before = (await prose.boundingBox())!;
  await player.lesson.locator('.defined').first().tap();
  await expect(definition).toBeInViewport(WHOLLY);
  const { y, height } = (await definition.boundingBox())!;
  expect(y + height).toBeLessThan(before.y);
  expect(await prose.boundingBox()).toEqual(before);
  await player.lesson.getByRole('heading').tap();
  await expect(definition).toBeHidden();
});

test('a playground opens with its introduction, and playback is one button until it’s paused', PHONE, async ({ page, player }) => {
  await openStep(player, 'quorums', 7);
  const [controls, transport] = [player.lesson.locator('.controls'), page.getByRole('group', { name: 'Transport' })];
  await expect(player.lesson.locator('.lesson-prose')).toBeInViewport(WHOLLY);
  await expect(controls).toBeHidden();
  await player.lessonButton('Try it').tap();
  await expect(controls).toBeInViewport(WHOLLY);
  await expect(transport.getByRole('button')).toHaveCount(1);
  await player.call('play');
  await player.press('Pause');
  await expect(player.timeline).toBeVisible();
  const { y, height } = (await controls.boundingBox())!;
  expect(y + height).toBeLessThanOrEqual((await transport.boundingBox())!.y);
  await transport.getByRole('button', { name: 'Hide the playback controls' }).tap();
  await player.lessonButton('Intro').tap();
  await expect(controls).toBeHidden();
});

for (const [slug, number, wrong] of [['replication-lag', 5, '2'], ['queueing', 3, '1']] as const) {
  test(`${slug}: a slider stays under the finger when its feedback appears`, PHONE, async ({ page, player }) => {
    await openStep(player, slug, number);
    await player.leaveIntro();
    const slider = player.lesson.getByRole('slider').first();
    const before = await slider.boundingBox();
    await slider.fill(wrong);
    await player.finishRun();
    await waitForRender(page);
    await expect(player.lesson.locator('.lesson-said')).toBeInViewport(WHOLLY);
    expect(await slider.boundingBox()).toEqual(before);
  });
}

// Between them, these have a task, a prediction, a repair, sliders, a playground and both sizes of chart.
for (const [slug, numbers] of [['quorums', [1, 2, 4, 7]], ['cap-theorem', [4]], ['queueing', [3, 7]]] as const) {
  for (const number of numbers) {
    test(`the cards of ${slug}, step ${number}, have the sizes that the check computes`, PHONE, async ({ page, player }) => {
      const cli = findCli();
      test.skip(!cli, 'needs the faultline command');
      const report = execFileSync(cli!, ['verify', slug, '--step', `${number}`, '--check', 'text-fits', '--json']).toString();
      const step = await openStep(player, slug, number);
      // The check measures cards without their context, which is how they look when they have no room at all.
      await page.addStyleTag({ content: '.lesson-page { max-height: 0; }' });
      await page.setViewportSize({ width: 390, height: 749 });
      await expect(player.lesson).toHaveAttribute('data-card', 'intro');
      await page.setViewportSize({ width: 390, height: 750 });

      const compare = async (slack: number) => {
        await waitForRender(page);
        await expect(async () => {
          const { card, height, room } = await player.lesson.evaluate((pane: HTMLElement) => ({
            card: pane.dataset.card,
            height: pane.querySelector('.lesson-page')!.scrollHeight,
            room: pane.clientHeight - pane.querySelector('.lesson-foot')!.clientHeight - pane.querySelector('.rule-dock')!.clientHeight,
          }));
          const [, computedHeight, computedRoom] = report.match(`the ${card} card takes (\\d+) of (\\d+) px`)!.map(Number);
          // The check assumes the step's tallest stage, which may have taken some of its spare 56 px.
          expect([0, 13, 28, 41], card).toContain(room - computedRoom);
          expect(height, card).toBeLessThanOrEqual(computedHeight);
          expect(height, card).toBeGreaterThanOrEqual(computedHeight - slack);
        }).toPass({ timeout: 5_000 });
      };
      await compare(LINE_HEIGHT);
      await player.leaveIntro();
      // The check also leaves room for the longest hint or feedback.
      await compare(4 * LINE_HEIGHT);
      if (step.task) {
        await player.followHints();
      } else if (step.prediction || step.dial?.buttons) {
        const fullest = step.prediction?.options.findIndex((option) => !option.right)
          ?? step.dial!.values.findIndex(({ label }) => step.dial!.says!.every((it) => it.label !== label));
        await player.lesson.locator('.answer').nth(fullest).dispatchEvent('click');
        await player.finishRun();
      } else {
        return;
      }
      await compare(2 * LINE_HEIGHT);
    });
  }
}
