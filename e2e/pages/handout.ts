// Helpers for creating handouts and playing the lessons in them.
import { type Frame, type Page, expect } from '@playwright/test';
import type { LessonStatus } from './api';

/** Packages the lessons in `slugs` with the script of the open page, bypassing the user interface. */
export async function createHandout(page: Page, format: string, slugs: string[]): Promise<Buffer> {
  await page.waitForFunction(() => 'handOut' in window);
  const dataUrl = await page.evaluate(
    async ([format, slugs]) => {
      const { handOut } = window as unknown as { handOut(...args: unknown[]): Promise<[string, Blob]> };
      const reader = new FileReader();
      reader.readAsDataURL((await handOut(format, 'test', slugs, 'Test'))[1]);
      await new Promise((resolve) => (reader.onload = resolve));
      return reader.result as string;
    },
    [format, slugs] as const,
  );
  return Buffer.from(dataUrl.split(',')[1], 'base64');
}

/** Waits for the app in `frame` to start, and returns the state of its lesson. */
export async function lessonStatus(frame: Frame): Promise<LessonStatus> {
  await frame.waitForSelector('html[data-loaded]', { state: 'attached' });
  const status = await frame.waitForFunction(() => (window as unknown as { faultline?: { lesson(): unknown } }).faultline?.lesson());
  return (await status.jsonValue()) as LessonStatus;
}

/** Goes to the next or the previous screen without completing the current one. */
export async function turnPage(frame: Frame, direction: 'Right' | 'Left' = 'Right') {
  const screen = async () => {
    const { step, phase } = await lessonStatus(frame);
    return phase === 'end' ? phase : step;
  };
  const before = await screen();
  await frame.locator('.lesson-step-title').press(`Shift+Arrow${direction}`);
  await expect.poll(screen).not.toBe(before);
}

export async function skipToEnd(frame: Frame) {
  while ((await lessonStatus(frame)).phase !== 'end') await turnPage(frame);
}

/** Goes back to the first step and answers its question correctly. */
export async function answerFirstStepCorrectly(frame: Frame) {
  while ((await lessonStatus(frame)).step > 1) await turnPage(frame, 'Left');
  const index = await frame.evaluate(async (slug) => {
    const lesson = await (await fetch(`lesson/${slug}/lesson.json`)).json();
    return lesson.steps[0].prediction.options.findIndex((option: { right: boolean }) => option.right) as number;
  }, (await lessonStatus(frame)).slug);
  await frame.locator('.answer').nth(index).click();
}
