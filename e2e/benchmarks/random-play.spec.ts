// Makes 500 random taps, drags and undos in each hands-on lesson, with a real pointer. `faultline verify` does the same
// to the player alone, and reproducibly. Here, time runs between inputs, so no two runs are alike.
import type { Page } from '@playwright/test';
import { expect, test } from '../pages/fixtures';

const LESSONS = ['idempotency-keys', 'last-writer-wins', 'raft-elections', 'retries-and-backoff', 'kafka', 'spanner'];
const INPUTS = 500;
/** The number of inputs between two inspections of the stage. */
const BATCH = 20;
const HANDLES = '.picture [id^=handle-]';
const TARGETS = '.picture :is([role=button], [role=slider])';

/** Returns the names of the buttons and knobs that a tap would miss. Moving messages may pass over wires and each other. */
const coveredHandles = (page: Page) => page.locator(HANDLES).evaluateAll((handles) => handles.flatMap((handle) => {
  const { x, y, width, height } = handle.getBoundingClientRect();
  const hit = document.elementFromPoint(x + width / 2, y + height / 2);
  return width === 0 || handle.contains(hit) ? [] : [`${handle.ariaLabel} under ${hit?.closest('[aria-label]')?.ariaLabel}`];
}));

for (const [index, slug] of LESSONS.entries()) {
  test(`random play in ${slug}`, async ({ page, player }) => {
    await page.setViewportSize(index % 2 ? { width: 390, height: 750 } : { width: 1440, height: 900 });
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await player.openLesson(slug);
    const { steps } = await player.status();
    const problems = new Set<string>();
    let seed = index + 1;
    const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
    for (let input = 0, step = 0; input < INPUTS; input++) {
      if (input >= (step * INPUTS) / steps) {
        await player.openLesson(slug, `?step=${++step}`);
        // A task that starts with a question has no handles until that's answered.
        const { kind, phase } = await player.status();
        if (kind === 'task' && phase === 'ask') await page.locator('.answer').first().click();
      }
      const [field, target, undo] = await page.evaluate(([selector, pick]) => {
        const targets = document.querySelectorAll(selector);
        const aid = [...document.querySelectorAll('.lesson-foot .btn')].find((it) => /Undo|Reset/.test(it.textContent!));
        return [document.querySelector('.picture'), targets[Math.floor(pick * targets.length)], aid]
          .map((element) => element?.getBoundingClientRect().toJSON() as DOMRect | undefined);
      }, [TARGETS, random()] as const);
      const anywhere = () => [field!.x + random() * field!.width, field!.y + random() * field!.height] as const;
      const choice = random();
      const box = choice < 0.12 ? undo : choice < 0.8 ? target : undefined;
      await page.mouse.move(...(box ? [box.x + box.width / 2, box.y + box.height / 2] as const : anywhere()));
      await page.mouse.down();
      if (choice > 0.12 && random() < 0.25) await page.mouse.move(...anywhere(), { steps: 2 });
      await page.mouse.up();
      if (input % BATCH < BATCH - 1) continue;

      await page.keyboard.press('Escape');
      const { kind } = await player.status();
      await (kind === 'task' ? player.finishRun() : player.call('pause'));
      await expect(page.locator('.animating')).toHaveCount(0);
      for (const name of await coveredHandles(page)) problems.add(`step ${step}: ${name}`);
      if (kind === 'task' && !(await page.locator(`${HANDLES}, .picture [aria-label*=" from "], #go:visible`).count())) problems.add(`step ${step} is stuck`);
    }
    console.log(`${slug}: ${INPUTS} inputs, ${problems.size} problems`);
    expect([...problems]).toEqual([]);
  });
}
