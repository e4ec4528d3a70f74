// Focus management and announcements: focus moves somewhere sensible when its element disappears, and results
// are announced to screen readers.
import type { Page } from '@playwright/test';
import { expect, extendFirstStep, test } from '../pages/fixtures';

/** Presses `key` until the focused element has the given name. */
async function tabTo(page: Page, key: 'Tab' | 'Shift+Tab', name: string | RegExp, maxPresses = 80) {
  for (let i = 0; i < maxPresses; i++) {
    await page.keyboard.press(key);
    const focused = await page.evaluate(() => document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent);
    if (typeof name === 'string' ? focused === name : name.test(focused ?? '')) return;
  }
  throw new Error(`${key} never focused ${name}`);
}

test('Tab and Enter answer a question and advance', { tag: '@core' }, async ({ page, player }) => {
  await player.openLesson('message-loss');
  const first = (await player.lesson.locator('.answer').first().textContent())!;
  await tabTo(page, 'Tab', first);
  await page.keyboard.press('Enter');
  await expect(player.primaryButton).toBeFocused();
  await expect(player.primaryButton).toHaveText('Next');
  await page.keyboard.press('Enter');
  await player.expectStep(2, (await player.status()).steps);
  await expect(player.lesson.getByRole('heading', { level: 1 })).toBeFocused();
  // Enter on the heading activates the primary button.
  await page.keyboard.press('Shift+ArrowLeft');
  await player.expectStep(1, (await player.status()).steps);
  await expect(player.lesson.getByRole('heading', { level: 1 })).toBeFocused();
  await page.keyboard.press('Enter');
  await player.expectStep(2, (await player.status()).steps);
});

test('the stage explains its keys while it has keyboard focus', async ({ page, player }) => {
  await player.openLesson('raft-elections');
  const help = player.stage.getByText(/^Up and down arrows/);
  await expect(player.stage.getByRole('group', { name: 'The system' })).toHaveAccessibleDescription(/^Up and down arrows/);
  await expect(help).toBeHidden();
  await tabTo(page, 'Tab', /^S1\b/);
  await expect(help).toBeVisible();
});

test('showing and leaving the run of an answer preserves focus', async ({ page, player }) => {
  const answer = (text: string, right: boolean) => ({ text: [{ text }], right, feedback: [], belief: { script: 'expect holds losses-detected' } });
  const prediction = { question: [{ text: 'Is a loss missed?' }], options: [answer('No', true), answer('Yes', false)] };
  await extendFirstStep(page, { prediction, task: undefined, goals: undefined, again: undefined, stage: {} });
  await player.openLesson('message-loss');
  await player.lesson.getByRole('button', { name: 'No', exact: true }).click();
  await expect(player.liveRegion).toContainText('Right.');
  for (const name of ['Details', 'This step', 'Run it']) await player.button(name).press('Enter');
  await expect(player.liveRegion).toContainText('The run went as expected.');
  await expect(player.button('Details')).toBeFocused();
  await player.button('Back to my run').press('Enter');
  await expect(player.primaryButton).toBeFocused();
});

test('focus moves from a used handle to the machine that it affects', async ({ player }) => {
  await player.openLesson('message-loss', '?step=3');
  await player.handle(/^Drop #3 /).press('Enter');
  await player.finishRun();
  await expect(player.node('Bo')).toBeFocused();
});

test('focus follows a request as it is delivered and dropped', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=1');
  await player.message('RequestVote', 'S3', 'S1').press('Shift+Enter');
  await expect(player.menuItem('Deliver now')).toBeFocused();
  await page.keyboard.press('Enter');
  // After a delivery, focus moves to the receiver. After a drop, it also moves to a node.
  await expect(player.node('S1')).toBeFocused();
  const reply = player.message('RequestVoteReply', 'S1', 'S3');
  await reply.press('d');
  await expect(reply).toHaveCount(0);
  await expect.poll(() => page.evaluate(() => document.activeElement?.id.slice(0, 5))).toBe('node-');
});

test('the shortcut list takes focus and closes with Escape', async ({ page, player }) => {
  await player.openLesson('message-loss');
  await page.keyboard.press('?');
  await expect(page.getByRole('heading', { name: 'Keys' })).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('heading', { name: 'Keys' })).toHaveCount(0);
  await expect(page.getByRole('button', { name: 'More', exact: true })).toBeFocused();
});

test('diagram tools and inspector tabs fit on a short tablet screen', { tag: '@tablet' }, async ({ page, player }) => {
  await player.openWorkbench('eight-fallacies');
  await (await player.inspect('Sequence')).getByText('Diagram tools').click();
  const overflowing = await page.evaluate(() => {
    const names: string[] = [];
    for (const [pane, parts] of [['.inspector', '[role=tab], .spacetime-bar :is(button, select)']]) {
      const box = document.querySelector(pane)!.getBoundingClientRect();
      for (const strip of document.querySelectorAll(`${pane} [role=tablist]`)) {
        if (strip.scrollWidth > strip.clientWidth) names.push(`${strip.getAttribute('aria-label')} scrolls`);
      }
      for (const part of document.querySelectorAll(`${pane} :is(${parts})`)) {
        const { left, right, bottom } = part.getBoundingClientRect();
        if (left < box.left - 1 || right > box.right + 1 || bottom > box.bottom + 1) names.push(part.getAttribute('aria-label') ?? part.textContent!);
      }
    }
    return names;
  });
  expect(overflowing).toEqual([]);
});
