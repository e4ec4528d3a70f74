// Plays a design step. Its search and its state machine are tested natively, in the lesson player.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';

test('the gremlin breaks a design, and gives up once the guilty rule is changed', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player }) => {
  await player.openDesign('idempotency-keys');
  await player.fillBlanks([/same key/, /OK/, /memory/]);
  await player.lessonButton('Release the gremlin').click();
  await expect(player.stage.getByRole('img', { name: /^The gremlin/ })).toBeVisible();
  // The attack goes on without a tap.
  await expect(page.getByRole('button', { name: /^Move 2: / })).toHaveAttribute('aria-current', 'step', { timeout: 15_000 });
  await player.lessonButton('Skip to the end').click();
  await player.expectTone('bad');
  await player.lesson.getByRole('button', { name: /^Save the key/ }).click();
  await expect(player.lesson.locator('.guilty')).toContainText('memory');

  await player.lessonButton('Change that rule').click();
  await expect(page.getByRole('menuitemradio', { name: /memory/ })).toBeFocused();
  await expectAccessible(page, 'the choices of a blank');
  await page.getByRole('menuitemradio', { name: /charge’s disk write/ }).press('Enter');
  await player.lessonButton('Release the gremlin').click();
  await player.lessonButton('Skip to the end').click();
  await player.expectTone('good');
  await page.reload();
  await player.ready();
  await expect.poll(() => player.status()).toMatchObject({ kind: 'design', phase: 'told', tries: 1 });
});

test('the page searches for an attack if the lesson has none stored', async ({ page, player }) => {
  const url = 'https://lessons.example/design.md';
  const body = readFileSync(join(import.meta.dirname, '../../crates/player/src/tests/design.md'), 'utf8');
  await page.route(url, (route) => route.fulfill({ body, headers: { 'Access-Control-Allow-Origin': '*' } }));
  await page.goto(`play/?lesson=${encodeURIComponent(url)}`);
  await player.ready();
  await player.fillBlanks([/OK/, /memory/]);
  await player.lessonButton('Release the gremlin').click();
  await player.lessonButton('Skip to the end').click();
  await expect(player.outcome).toHaveText('Two charges');
});
