// Lessons that teachers hand out: a file from a disk, and packages for learning platforms.
import { writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import type { Frame, Page } from '@playwright/test';
import type { LessonStatus } from '../pages/api';
import { Exchange } from '../pages/exchange';
import { expect, test } from '../pages/journey';
import { Host, Platform, type Version } from '../pages/platform';

const LESSON = 'lost-message';

/** What a teacher gets who presses one of the buttons. */
async function handedOut(page: Page, form: string, what?: RegExp) {
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Embed', exact: true }).click();
  const row = page.getByRole('group', { name: 'Hand out', exact: true });
  if (what) {
    const option = await row.getByRole('option').filter({ hasText: what }).textContent();
    await row.getByRole('combobox', { name: 'What to hand out' }).selectOption(option!);
  }
  return new Exchange(page).saved(() => row.getByRole('button', { name: form, exact: true }).click());
}

/** The lesson's state, once the program in that frame has started. */
async function status(frame: Frame): Promise<LessonStatus> {
  const got = await frame.waitForFunction(() => {
    const api = (window as unknown as { faultline?: { lesson(): unknown } }).faultline;
    return api?.lesson();
  });
  return (await got.jsonValue()) as LessonStatus;
}

/** Turns the steps until the end of the lesson. */
async function toTheEnd(frame: Frame) {
  while ((await status(frame)).phase !== 'end') {
    await frame.locator('.lesson-step-title').press('Shift+ArrowRight');
  }
}

test('a lesson is one file that opens from a disk and asks nobody for anything', async ({ page, player, context, baseURL }, info) => {
  await player.openLesson(LESSON);
  const saved = await handedOut(page, 'HTML file');
  expect(saved.name).toBe(`faultline-${LESSON}.html`);
  const path = info.outputPath(saved.name);
  await writeFile(path, saved.content);

  // The site's own page may still be fetching what it needs later.
  await page.goto('about:blank');
  const asked: string[] = [];
  await context.route(/^https?:/, (route) => {
    asked.push(route.request().url());
    return route.abort();
  });
  await page.goto(pathToFileURL(path).href);
  await player.ready();
  expect((await player.status()).step).toBe(1);
  // Whoever gets a link from it has no such file.
  expect(await player.call<string>('export', 'link')).toContain(`${baseURL}lesson/${LESSON}/#s=`);
  await page.locator('.answer').first().click();
  await toTheEnd(page.mainFrame());
  expect(asked).toEqual([]);
  await page.reload();
  expect((await status(page.mainFrame())).completed).toBe(true);
});

test('the same as a folder, with a whole chapter in it', async ({ page, player }) => {
  await player.openLesson(LESSON);
  const host = new Host((await handedOut(page, 'Zip', /^The chapter/)).content);
  expect(Object.keys(host.files)).toEqual(['index.html']);
  await page.goto(await host.open());
  const lessons = page.getByRole('listitem');
  await lessons.nth(1).getByRole('link').click();
  await player.ready();
  expect((await player.status()).slug).not.toBe(LESSON);
  await player.toTheEnd();
  await page.getByRole('link', { name: 'All lessons', exact: true }).first().click();
  await expect(lessons.nth(1)).toContainText('done');
  await expect(lessons.nth(0)).not.toContainText('done');
  host.close();
});

for (const version of ['1.2', '2004'] as Version[]) {
  test(`a learning platform that speaks SCORM ${version} hears of the score, and the lesson resumes`, async ({ page, player }) => {
    await player.openLesson(LESSON);
    const platform = new Platform((await handedOut(page, `SCORM ${version}`)).content, version);
    await platform.enter(page);
    /** The lesson stands in the unit, and the unit in the course. */
    const lesson = async () => {
      await expect.poll(() => page.frames().length).toBe(3);
      return page.frames()[2];
    };
    await status(await lesson());
    await (await lesson()).locator('.answer').first().click();
    await (await lesson()).locator('.lesson-step-title').press('Shift+ArrowRight');
    const left = await status(await lesson());
    expect(left.step).toBe(2);
    await page.goto('about:blank');
    await expect.poll(() => platform.status).toBe(version === '1.2' ? 'incomplete' : 'unknown');

    await platform.enter(page);
    expect(await status(await lesson())).toMatchObject({ step: 2, answers: left.answers });
    await toTheEnd(await lesson());
    const { score, completed } = await status(await lesson());
    expect(completed).toBe(true);
    await expect.poll(() => platform.status).toBe('passed');
    expect(platform.score).toBe(Math.round(score * 100));
    // SCORM 1.2 promises no more room than this.
    expect(platform.kept!.suspend_data.length).toBeLessThanOrEqual(4096);
    platform.close();
  });
}
