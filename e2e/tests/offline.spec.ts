// Visited pages work offline, and updates to the site appear on the next visit.
import { type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from '@playwright/test';
import { expect, test } from '../pages/fixtures';

test.use({ serviceWorkers: 'allow' });

const HASHED_NAME = /-([0-9a-f]{16}(_bg)?\.(js|wasm))/g;
const NEW_MARK = 'redeployed';

/** A proxy for the site that can simulate an outage or a new release. */
class SiteProxy {
  down = false;
  /** Functions that rewrite response bodies, by URL suffix. */
  readonly rewrites = new Map<string, (body: string) => string>();
  /** Whether every script and module has a new name, so that the old ones are gone. */
  isRedeployed = false;
  private readonly server: Server;

  constructor(site: string) {
    this.server = createServer(async (request, response) => {
      if (this.down) return void request.socket.destroy();
      if (this.isRedeployed && request.url!.match(HASHED_NAME)) return void response.writeHead(404).end();
      const upstream = await fetch(new URL(request.url!.slice(1).replace(NEW_MARK, ''), site), { redirect: 'manual' });
      let [, rewrite] = [...this.rewrites].find(([suffix]) => request.url!.endsWith(suffix)) ?? [];
      if (this.isRedeployed && /html|javascript/.test(upstream.headers.get('Content-Type') ?? '')) {
        rewrite = (body) => body.replace(HASHED_NAME, `-${NEW_MARK}$1`);
      }
      const body = rewrite ? rewrite(await upstream.text()) : Buffer.from(await upstream.arrayBuffer());
      response.writeHead(upstream.status, { 'Content-Type': upstream.headers.get('Content-Type') ?? '' }).end(body);
    });
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/`;
  }

  close() {
    this.server.closeAllConnections();
    this.server.close();
  }
}

/** Waits until any of the caches has a response for `url` that contains `text`. */
async function waitForCache(page: Page, url: string, text = '') {
  const cachedText = () => page.evaluate(async (url) => (await caches.match(url))?.text(), url);
  await expect.poll(cachedText).toContain(text);
}

test('a visited lesson works offline', async ({ page, player, errors, baseURL }) => {
  errors.allow(/ERR_|503/);
  const proxy = new SiteProxy(baseURL!);
  const site = await proxy.start();
  const lesson = `${site}lesson/message-loss/`;
  await page.goto(lesson);
  await player.ready();
  await waitForCache(page, lesson);
  await page.evaluate(() => navigator.serviceWorker.ready);

  proxy.down = true;
  await page.goto(`${lesson}?step=2`);
  await player.ready();
  expect((await player.status()).step).toBe(2);
  // Lazily loaded chunks are cached too.
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  await expect(player.inspector).toBeVisible();
  await page.goto(site);
  await expect(page.getByRole('link', { name: /^Message loss/ }).first()).toBeVisible();
  await page.goto(`${site}lesson/partial-failure/`);
  await expect(page.getByRole('heading')).toHaveText('You’re offline');
  proxy.close();
});

test('an updated lesson appears on the next visit and replaces the cached one', async ({ page, player, errors, baseURL }) => {
  errors.allow(/ERR_/);
  const proxy = new SiteProxy(baseURL!);
  const lesson = `${await proxy.start()}lesson/message-loss/`;
  await page.goto(lesson);
  await player.ready();
  await waitForCache(page, lesson);
  await page.evaluate(() => navigator.serviceWorker.ready);

  proxy.rewrites.set('/lesson.json', (body) => body.replace('"title":"Message loss"', '"title":"A new title"'));
  proxy.rewrites.set('/sw.js', (body) => body.replace('const CACHE_VERSION = "', 'const CACHE_VERSION = "new'));
  await page.goto(lesson);
  await player.ready();
  expect((await player.status()).title).toBe('A new title');
  await waitForCache(page, `${lesson}lesson.json`, 'A new title');

  proxy.down = true;
  await page.goto('about:blank');
  await page.goto(lesson);
  await player.ready();
  expect((await player.status()).title).toBe('A new title');
  proxy.close();
});

test.describe('without a service worker', () => {
  test.use({ serviceWorkers: 'block' });

  test('an embed whose chunks have been replaced offers a reload', async ({ page, player, errors, baseURL }) => {
    errors.allow(/404/);
    const proxy = new SiteProxy(baseURL!);
    const loadPaxos = () => player.call('load', { protocol: 'paxos', nodes: 3 });
    await page.goto(`${await proxy.start()}embed/free/raft/`);
    await player.ready();

    proxy.isRedeployed = true;
    await expect(loadPaxos()).rejects.toThrow(/failed to load/);
    const notice = page.getByRole('alert').filter({ hasText: 'Faultline has been updated' });
    await Promise.all([page.waitForEvent('load'), notice.getByRole('button', { name: 'Reload the page' }).click()]);
    await player.ready();
    await loadPaxos();
    await expect(notice).toHaveCount(0);
    proxy.close();
  });
});
