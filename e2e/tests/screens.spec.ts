// A user's screen on the stage. The apps' contents and layout are tested natively.
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';

test('a button on a screen makes a request, and the app waits for its reply', { tag: ['@desktop', '@phone'] }, async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await player.openLesson('idempotency-keys', '?step=3');
  const screen = page.getByRole('region', { name: 'Stage' }).getByRole('group', { name: "Ana's screen" });
  await expect(screen).toContainText('Not paid');
  await player.tap(player.handle('Pay $30'));
  await player.finishRun();
  await expect(screen).toContainText('Paying…');
  await expectAccessible(page, 'a screen');
});

test('a short frame scales the screens down instead of leaving them out', { tag: '@core' }, async ({ page, player }) => {
  await page.setViewportSize({ width: 760, height: 520 });
  await page.goto('embed/message-loss/');
  await expect(player.stage.getByRole('group', { name: /^Bo.s screen/ })).toBeInViewport();
});

test('a narrow frame folds the rule card, so that the answers stay in view', async ({ page, player }) => {
  await page.setViewportSize({ width: 714, height: 800 });
  await player.openEmbed('paxos', '?step=2');
  await player.leaveIntro();
  await expect(player.lesson.getByRole('button', { name: 'Rules' })).toHaveAttribute('aria-expanded', 'false');
  await expect(player.lesson.locator('.answer').first()).toBeInViewport({ ratio: 1 });
});
