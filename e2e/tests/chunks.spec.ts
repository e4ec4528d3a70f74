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
  await expect(player.lesson).toContainText('failed to load the protocol `raft`');
  await page.unroute(/\/raft-[0-9a-f]+\.wasm$/);
  await player.lesson.getByRole('button', { name: 'Try again' }).click();
  await player.ready();
  await expect(player.node('S1')).toBeVisible();
});

test('a step waits for its protocol to load', async ({ page, player, errors }) => {
  errors.allow(/pbft-|ERR_FAILED/);
  const laterProtocol = /\/pbft-[0-9a-f]+\.wasm$/;
  await page.route(laterProtocol, (route) => route.abort());
  await player.openLesson('byzantine');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(player.notice('failed to load the protocol `pbft`')).toBeVisible();
  const release = await holdRequests(page, laterProtocol);
  await page.keyboard.press('Shift+ArrowRight');
  await page.keyboard.press('Shift+ArrowRight');
  expect((await player.status()).step).toBe(1);
  release();
  await expect.poll(async () => (await player.status()).step).toBe(2);
  await waitForRender(page);
  expect((await player.status()).step).toBe(2);
});

test('the replays of attacks are fetched after the first step, and retried', async ({ page, player, errors }) => {
  errors.allow(/replays-|ERR_FAILED/);
  const replays = /\/replays-[0-9a-f]+\.wasm$/;
  await page.route(replays, (route) => route.abort());
  await player.openLesson('idempotency-keys');
  await page.keyboard.press('Shift+ArrowRight');
  await expect(player.notice('The next step could not be loaded')).toBeVisible();
  await page.unroute(replays);
  await page.keyboard.press('Shift+ArrowRight');
  await expect.poll(async () => (await player.status()).step).toBe(2);
});

test('background chunks are retried until they load', async ({ page, player, errors }) => {
  errors.allow(/extras-|ERR_FAILED/);
  await page.route(/\/extras-[0-9a-f]+\.wasm$/, (route) => route.abort());
  await player.openLesson('message-loss');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await expect(page.getByRole('menu')).toHaveCount(0);
  await page.unroute(/\/extras-[0-9a-f]+\.wasm$/);
  await expect(page.getByRole('menuitem', { name: 'Share' })).toBeVisible();
});
