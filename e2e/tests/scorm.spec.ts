// A SCORM package must not lose a result, however the learner leaves the page.
import type { Frame, Page } from '@playwright/test';
import { answerFirstStepCorrectly, createHandout, lessonStatus, skipToEnd } from '../pages/handout';
import { expect, test } from '../pages/fixtures';
import { plainText } from '../pages/lesson';
import { type ScormVersion, StrictLms } from '../pages/platform';

const LESSON = 'message-loss';

/** Packages are cached per worker, because building one takes a few seconds. */
const packages: Partial<Record<ScormVersion, Buffer>> = {};

const servers: StrictLms[] = [];
test.afterEach(() => servers.splice(0).forEach((lms) => lms.close()));

async function launch(page: Page, version: ScormVersion, initialData: Record<string, string> = {}) {
  if (!packages[version]) {
    await page.goto(`lesson/${LESSON}/`);
    packages[version] = await createHandout(page, `scorm-${version}`, [LESSON]);
  }
  const lms = new StrictLms(packages[version], version);
  lms.initialData = initialData;
  servers.push(lms);
  // Disable the launch page's timers, so that only immediate commits reach the LMS.
  await page.addInitScript(() => location.pathname === '/index.html' && Object.assign(window, { setTimeout: () => 1 }));
  const { launcher, lesson } = await lms.launch(page);
  await lessonStatus(lesson);
  const grade = async () => {
    const { committed } = await lms.state(page);
    return version === '1.2'
      ? { passed: committed['cmi.core.lesson_status'] === 'passed', score: Number(committed['cmi.core.score.raw']) }
      : {
          passed: committed['cmi.success_status'] === 'passed' && committed['cmi.completion_status'] === 'completed',
          score: Number(committed['cmi.score.raw']),
        };
  };
  return { launcher, lesson, grade, state: () => lms.state(page) };
}

type LifecycleEvent = 'visibilitychange' | 'beforeunload' | 'pagehide' | 'pageshow';

function dispatch(frame: Frame, type: LifecycleEvent, persisted = false) {
  return frame.evaluate(
    ([type, persisted]) => {
      if (type !== 'visibilitychange') return dispatchEvent(new PageTransitionEvent(type, { persisted }));
      Object.defineProperty(document, 'visibilityState', { value: 'hidden', configurable: true });
      return document.dispatchEvent(new Event(type, { bubbles: true }));
    },
    [type, persisted] as const,
  );
}

async function currentScore(lesson: Frame): Promise<number> {
  const score = Math.round((await lessonStatus(lesson)).score * 100);
  expect(score).toBeGreaterThan(0);
  return score;
}

for (const version of ['1.2', '2004'] as const) {
  test.describe(`SCORM ${version}`, () => {
    test('immediately commits a passing status and any later score increase', async ({ page }) => {
      const { lesson, grade } = await launch(page, version);
      await skipToEnd(lesson);
      expect(await grade()).toEqual({ passed: true, score: 0 });
      await answerFirstStepCorrectly(lesson);
      expect(await grade()).toEqual({ passed: true, score: await currentScore(lesson) });
    });

    test('counts a first answer in the quiz', async ({ page }) => {
      const { lesson, grade } = await launch(page, version);
      await skipToEnd(lesson);
      await lesson.getByRole('button', { name: /^Check yourself/ }).click();
      const { quiz } = await lesson.evaluate(async (slug) => (await fetch(`lesson/${slug}/lesson.json`)).json(), LESSON);
      const right = quiz[0].options.find((option: { right: boolean }) => option.right);
      await lesson.getByRole('button', { name: plainText(right.text) }).click();
      expect(await grade()).toEqual({ passed: true, score: await currentScore(lesson) });
    });

    test('commits when the page is hidden, and finishes only when it is unloaded', async ({ page }) => {
      const { launcher, lesson, grade, state } = await launch(page, version);
      await answerFirstStepCorrectly(lesson);
      const expected = { passed: false, score: await currentScore(lesson) };
      for (const [type, persisted] of [['visibilitychange'], ['pagehide', true], ['pageshow', true]] as const) {
        await page.evaluate('lms.committed = {}');
        await dispatch(launcher, type, persisted);
        expect(await grade(), type).toEqual(expected);
        expect((await state()).finished, type).toBe(false);
      }
      // The learner starts to leave, but cancels.
      await dispatch(launcher, 'beforeunload');
      await skipToEnd(lesson);
      expect(await grade()).toEqual({ ...expected, passed: true });

      // Browsers fire visibilitychange after pagehide.
      for (const type of ['pagehide', 'visibilitychange', 'pagehide'] as const) await dispatch(launcher, type);
      expect(await state()).toMatchObject({ finished: true, lateCalls: [] });
    });

    test('never lowers a recorded grade, even if the suspend data is lost', async ({ page }) => {
      const recorded: Record<string, string> =
        version === '1.2'
          ? { 'cmi.core.lesson_status': 'passed', 'cmi.core.score.raw': '80' }
          : { 'cmi.completion_status': 'completed', 'cmi.success_status': 'passed', 'cmi.score.raw': '80' };
      const { launcher, lesson, grade, state } = await launch(page, version, { ...recorded, 'cmi.suspend_data': '{"trunc' });
      await answerFirstStepCorrectly(lesson);
      await dispatch(launcher, 'pagehide');
      expect((await state()).committed['cmi.suspend_data']).toContain(LESSON);
      expect(await grade()).toEqual({ passed: true, score: 80 });
    });
  });
}

test('warns about a failed commit until a retry succeeds', async ({ page }) => {
  const { launcher, lesson, grade } = await launch(page, '1.2');
  await page.evaluate('lms.offline = true');
  await skipToEnd(lesson);
  await expect(launcher.getByRole('alert')).toContainText('hasn’t been saved');
  expect((await grade()).passed).toBe(false);
  await page.evaluate('lms.offline = false');
  await dispatch(launcher, 'visibilitychange');
  expect((await grade()).passed).toBe(true);
  await expect(launcher.getByRole('alert')).toHaveCount(0);
});

test('warns if the LMS ended the session while the page was in the back/forward cache', async ({ page }) => {
  const { launcher } = await launch(page, '1.2');
  await dispatch(launcher, 'pagehide', true);
  await page.evaluate('API.LMSFinish("")');
  await dispatch(launcher, 'pageshow', true);
  await expect(launcher.getByRole('alert')).toContainText('reopen the activity');
});

test('compresses progress that exceeds the suspend data limit', async ({ page }) => {
  const { launcher, lesson, state } = await launch(page, '1.2');
  await lesson.evaluate(() => localStorage.setItem('filler', 'x'.repeat(10_000)));
  await skipToEnd(lesson);
  const suspendData = async () => (await state()).committed['cmi.suspend_data'];
  expect(JSON.parse(await suspendData()).results, 'the passing grade is committed before compression finishes').toEqual({ [LESSON]: [0, true] });
  await expect.poll(() => dispatch(launcher, 'visibilitychange').then(suspendData)).toContain('"gzip"');
  expect((await suspendData()).length).toBeLessThanOrEqual(4096);

  const resumed = await launch(page, '1.2', (await state()).committed);
  expect(await resumed.lesson.evaluate(() => localStorage.getItem('filler')?.length)).toBe(10_000);
});
