// Reads what the app keeps in local storage.
import type { Page } from '@playwright/test';

/** Returns the stored text of an exercise, of `design/<problem>` or of `author/lesson`, outside of any assignment. */
export const savedDraft = (page: Page, slug: string): Promise<string> =>
  page.evaluate((key) => JSON.parse(localStorage.getItem(key) ?? '{}').draft ?? '', `faultline.lab.work:${slug}:`);
