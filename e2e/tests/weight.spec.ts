// What a lesson weighs until it plays. Bytes do not depend on the machine; lower the limits as pages shrink.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { type Page } from '@playwright/test';
import { drawn, expect, holdBack, test } from '../pages/journey';

const site = join(import.meta.dirname, '..', '..', 'dist');
const read = (name: string) => readFileSync(join(site, name));

/** Kilobytes, from a host that serves Brotli. */
const USUAL = 400;
/** Those with a large protocol, and those that begin with figures. */
const HEAVIER: Record<string, number> = {
  caches: 404, 'retries-and-backoff': 405, quorums: 408, paxos: 410, 'two-phase-commit': 416, 'raft-elections': 432,
  'one-server': 432, overload: 432, 'tail-at-scale': 432, 'load-balancing': 433, gossip: 435, linearizability: 446,
  'raft-logs': 460, 'raft-commit': 460,
};

const lessons = readdirSync(join(site, 'lesson'));

/** A lesson's document and what that names, except the styles of all pages, which follow when it plays. */
function files(slug: string): string[] {
  const document = `lesson/${slug}/index.html`;
  const named = read(document).toString().matchAll(/(?:href|src)="(?:\.\/)?(?!style-)([^":]+\.(?:wasm|js|css|json))"/g);
  return [...new Set([document, ...[...named].map(([, name]) => name)])];
}

test('each lesson stays within its bytes', () => {
  const packed = (name: string) => (existsSync(join(site, `${name}.br`)) ? read(`${name}.br`) : brotliCompressSync(read(name)));
  for (const slug of lessons) {
    const kilobytes = files(slug).reduce((sum, name) => sum + packed(name).length, 0) / 1000;
    expect.soft(kilobytes, slug).toBeLessThanOrEqual(HEAVIER[slug] ?? USUAL);
  }
});

/** Holds back whatever is not weighed, until the returned function is called. */
async function onlyWeighed(page: Page, slug: string) {
  const weighed = files(slug);
  const release = await holdBack(page, ({ href }) => /\.(wasm|css|js)$/.test(href) && !weighed.some((name) => href.endsWith(name)));
  await page.goto(`lesson/${slug}/`, { waitUntil: 'domcontentloaded' });
  return release;
}

test('what is weighed is all that the first run needs', async ({ page, player }) => {
  await onlyWeighed(page, 'lost-message');
  await player.option('Nothing').first().click();
  await expect(player.lesson.getByRole('button', { name: 'Nothing, right' })).toBeVisible();
});

test('so it is where a lesson begins with a tap on the stage', async ({ page, player }) => {
  await onlyWeighed(page, 'caches');
  await expect(page.locator('#first')).toHaveCount(0);
  await player.node('Board').click();
  await expect(player.go).toHaveText('Next');
});

test('no lesson begins with anything that comes later, but for a diagram', async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const seen = async () => {
    await drawn(page);
    return page.locator('.app :not(.pane-diagram *)').evaluateAll((all) => all.flatMap((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      const { color, fill, stroke } = getComputedStyle(element);
      const ink = element instanceof SVGElement ? [fill, stroke] : color;
      return width + height > 0 ? `${element.localName}.${element.classList} ${[x, y, width, height].map(Math.round)} ${ink}` : [];
    }));
  };
  for (const slug of lessons) {
    const release = await onlyWeighed(page, slug);
    await expect(page.locator('#first, .gliding, .pane-stage .lazy')).toHaveCount(0);
    const before = await seen();
    release();
    await player.ready();
    await page.waitForFunction(() => document.styleSheets.length === 2 && !document.querySelector('.lazy'));
    expect.soft(before, slug).toEqual(await seen());
  }
});
