// Code splitting: a page fetches only the chunks that it needs, reports failed downloads and recovers from
// them.
import { type Page } from '@playwright/test';
import { waitForRender, expect, holdRequests, test } from '../pages/fixtures';

/** Returns a live list of the WebAssembly files that `page` requests, without their content hashes. */
function trackChunks(page: Page): string[] {
  const names: string[] = [];
  page.on('request', (request) => {
    const file = new URL(request.url()).pathname.match(/\/([a-z-]+?)(?:-[0-9a-f]{16})?(?:_bg)?\.wasm$/);
    if (file) names.push(file[1]);
  });
  return names;
}

const PROTOCOLS = ['unreliable-link', 'last-writer-wins', 'quorum-register', 'abd-register', 'lease-lock', 'paxos', 'two-phase-commit'];

test('a lesson fetches only its own protocol', async ({ page, player }) => {
  const names = trackChunks(page);
  await player.openLesson('raft-elections');
  const before = (await player.view()).event;
  await player.primaryButton.click();
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before);
  await page.waitForLoadState('networkidle');
  expect(names).toContain('raft');
  expect(names.filter((name) => PROTOCOLS.includes(name))).toEqual([]);
  expect(names).not.toContain('home');
  expect(names).not.toContain('sandbox');
});

test('loading a run fetches its protocol on demand', async ({ page, player }) => {
  const names = trackChunks(page);
  await player.openSandbox('raft');
  expect(names).not.toContain('paxos');
  await player.call('load', { protocol: 'paxos', nodes: 3 });
  expect(names).toContain('paxos');
  expect((await player.view()).nodes.length).toBeGreaterThan(2);
});

test('a panel that fails to load shows an error and can be retried', async ({ page, player, errors }) => {
  // The `panels` chunk holds the workbench's panels and menus.
  errors.allow(/panels-|ERR_FAILED/);
  await page.route(/\/panels-[0-9a-f]+\.wasm$/, (route) => route.abort());
  await player.openSandbox('raft');
  const panel = await player.inspect('Checks');
  const alert = panel.getByRole('alert');
  await expect(alert).toContainText('The panel could not be loaded: failed to load part of the app.');
  await page.unroute(/\/panels-[0-9a-f]+\.wasm$/);
  await alert.getByRole('button', { name: 'Try again' }).click();
  await expect(panel.getByText('At most one leader is elected in any term').first()).toBeVisible();
  await expect(alert).toHaveCount(0);
});

test('a protocol that fails to load shows an error and can be retried', async ({ page, player, errors }) => {
  errors.allow(/raft-|ERR_FAILED/);
  await page.route(/\/raft-[0-9a-f]+\.wasm$/, (route) => route.abort());
  await page.goto('lesson/raft-elections/');
  await expect(player.lesson.getByRole('heading', { name: 'The lesson could not be loaded' })).toBeVisible();
  await expect(player.lesson).toContainText('failed to load part of the app');
  await page.unroute(/\/raft-[0-9a-f]+\.wasm$/);
  await player.lesson.getByRole('button', { name: 'Try again' }).click();
  await player.ready();
  await expect(player.node('S1')).toBeVisible();
});

/** The protocol of the fourth step of the Byzantine lesson. */
const PBFT = /\/pbft-[0-9a-f]+\.wasm$/;

/** Waits for the API, which arrives before the code of the other steps, to report a step. */
const waitForStep = (page: Page, step: number) =>
  page.waitForFunction((step) => (window as unknown as { faultline?: { lesson(): { step: number } | null } }).faultline?.lesson()?.step === step, step);

test('a step opens without the code of the next, and Next visibly waits for it', async ({ page, player }) => {
  const release = await holdRequests(page, PBFT);
  await page.goto('embed/byzantine/?step=3');
  await waitForStep(page, 3);
  await page.keyboard.press('Shift+ArrowRight');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(page.locator('#go[aria-busy=true]')).toHaveText('Loading…');
  expect((await player.status()).step).toBe(3);
  release();
  await waitForStep(page, 4);
  await waitForRender(page);
  expect((await player.status()).step).toBe(4);
  await expect(page.locator('#go[aria-busy]')).toHaveCount(0);
});

test('a step that fails to load can be retried', async ({ page, player, errors }) => {
  errors.allow(/pbft-|ERR_FAILED/);
  await page.route(PBFT, (route) => route.abort());
  await player.openLesson('byzantine', '?step=3');
  // The saved progress names the step now.
  await player.openLesson('byzantine');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(player.notice('The step could not be loaded')).toBeVisible();
  await page.unroute(PBFT);
  await player.button('Try again').click();
  await waitForStep(page, 4);
  await expect(player.notice('The step could not be loaded')).toHaveCount(0);
});

test('API calls keep their order while their code loads', async ({ page, player }) => {
  const release = await holdRequests(page, /\/api-load-[0-9a-f]+\.wasm$/);
  await player.openLesson('raft-elections');
  const calls = await page.evaluateHandle(() => {
    const api = (window as unknown as { faultline: Record<string, (argument: object) => Promise<unknown>> }).faultline;
    return [api.load({ protocol: 'raft', nodes: 7 }), api.act({ crash: 'S7' })];
  });
  await waitForStep(page, 1);
  release();
  expect(await calls.evaluate((calls) => calls[1])).toMatchObject({ text: expect.stringContaining('S7') });
});

/** The code for gestures and shortcuts. */
const EXTRAS = /\/extras-[0-9a-f]+\.wasm$/;

/** Opens a step of a lesson, and stalls `chunk` until the returned function is called. */
async function openWithout(page: Page, chunk: RegExp, slug: string, step: number) {
  const release = await holdRequests(page, chunk);
  await page.goto(`lesson/${slug}/?step=${step}`);
  await waitForStep(page, step);
  await expect(page.locator('#first, .animating, .lazy')).toHaveCount(0);
  return release;
}

test('a swipe counts even if the code for gestures arrives later', async ({ page, player }) => {
  const release = await openWithout(page, EXTRAS, 'raft-elections', 7);
  const [field, a, b] = await Promise.all([player.stage.locator('.picture'), player.node('S2'), player.node('S3')].map(async (it) => (await it.boundingBox())!));
  const y = (a.y + a.height / 2 + b.y + b.height / 2) / 2;
  await page.mouse.move(field.x + 4, y);
  await page.mouse.down();
  await page.mouse.move(field.x + field.width - 4, y, { steps: 12 });
  await page.mouse.up();
  release();
  await expect(player.handle('Heal')).toBeVisible();
});

test('a repeated shortcut counts once when its code arrives', async ({ page, player }) => {
  const release = await openWithout(page, EXTRAS, 'idempotency-keys', 3);
  await page.keyboard.press('Shift+ArrowRight');
  await page.keyboard.press('Shift+ArrowRight');
  expect((await player.status()).step).toBe(3);
  release();
  await waitForStep(page, 4);
  await player.ready();
  expect((await player.status()).step).toBe(4);
});

test.describe('on a touch screen', () => {
  test.use({ hasTouch: true });

  test('a near miss counts even if the code for gestures arrives later', async ({ page, player }) => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    const release = await openWithout(page, EXTRAS, 'idempotency-keys', 3);
    await player.tap(player.handle('Pay $30'));
    await player.finishRun();
    const request = player.handle(/^(?!Drop ).* from Ana to Bank/);
    const miss = await request.evaluate((message) => {
      const { x, y, width, height } = message.getBoundingClientRect();
      const around = [...Array(12).keys()].map((hour) => (hour * Math.PI) / 6)
        .map((angle) => ({ x: x + width / 2 + 38 * Math.sin(angle), y: y + height / 2 + 38 * Math.cos(angle) }));
      return around.find(({ x, y }) => !document.elementFromPoint(x, y)!.closest('.handle:not([id^=link-])'))!;
    });
    // Chromium would move a real touch onto the nearest button by itself.
    await page.evaluate(({ x, y }) => {
      const touch = { clientX: x, clientY: y, pointerType: 'touch', isPrimary: true, detail: 1, bubbles: true };
      for (const type of ['pointerdown', 'pointerup', 'click']) document.elementFromPoint(x, y)!.dispatchEvent(new PointerEvent(type, touch));
    }, miss);
    await player.finishRun();
    await expect(request).toBeVisible();
    release();
    await expect(request).toHaveCount(0);
  });
});

test('a hint visibly waits for its code', async ({ page, player }) => {
  const release = await openWithout(page, /\/hands-[0-9a-f]+\.wasm$/, 'idempotency-keys', 3);
  const pending = player.lessonButton('Loading…');
  // The author's hints come first, and need no code.
  while (!(await pending.isVisible())) {
    await player.lessonButton('Hint').click();
    await waitForRender(page);
  }
  release();
  await expect(player.lesson.getByText(/^Try this: /)).toBeVisible();
  await expect(pending).toHaveCount(0);
});

test('background chunks are retried until they load', async ({ page, player, errors }) => {
  errors.allow(/extras-|ERR_FAILED/);
  await page.route(EXTRAS, (route) => route.abort());
  await player.openLesson('message-loss');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await expect(page.getByRole('menu')).toHaveCount(0);
  await page.unroute(EXTRAS);
  await expect(page.getByRole('menuitem', { name: 'Share' })).toBeVisible();
});

test('a lesson whose machines stand beside a figure is drawn without the layout search', async ({ page, player }) => {
  await holdRequests(page, /stage-patterns-/);
  await page.goto('lesson/raft-commit/?step=1');
  await expect(player.node('S1')).toBeVisible();
});
