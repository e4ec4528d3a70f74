// Covers a protocol's sandbox: its header, its caption and its layout.
import type { Page } from '@playwright/test';
import { expect, test } from '../pages/fixtures';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const dares = (page: Page) => page.getByRole('list', { name: 'Dares' }).locator('> li');

test('a sandbox opens running, and tells who wins once the leader has crashed', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player }) => {
  await page.goto('sandbox/raft/');
  await player.ready();
  const { event } = await player.view();
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(event);
  await player.tool('Crash server').click();
  await button(page, 'Crash S1').click();
  await expect(player.caption).toContainText(/S[2-5] wins a majority of the votes/, { timeout: 30_000 });
  await expect(player.caption).toContainText('★ Dare met: Crash the leader');
  await player.button('Dares 1/3').click();
  await expect(dares(page).first()).toHaveClass(/met/);
  await expect(button(page, 'Pause'), 'a star doesn’t stop the run').toBeVisible();
});

test('the current dare lists its conditions, and another can be picked', async ({ page, player }) => {
  await page.goto('sandbox/ben-or/?at=0');
  await player.ready();
  await player.button(/^Dares/).click();
  await button(page, 'Flip a coin').click();
  await expect(page.getByRole('list', { name: 'Conditions' }).getByRole('listitem')).toHaveText([/: met$/, /: not met$/]);
  await button(page, 'Get a decision without the coin or a pause.').click();
  await expect(dares(page).nth(1)).toContainText('so reset first');
  await page.getByRole('button', { name: /^Reset: / }).click();
  await expect(dares(page).nth(1)).toContainText('The coin has never been turned on: met');
});

for (const [reason, query, reducedMotion] of [
  ['a position in the URL', '?at=0', 'no-preference'],
  ['reduced motion', '', 'reduce'],
] as const) {
  test(`a sandbox opens paused with ${reason}`, async ({ page, player }) => {
    await page.emulateMedia({ reducedMotion });
    await page.goto(`sandbox/raft/${query}`);
    await player.ready();
    await expect(button(page, 'Play')).toBeVisible();
  });
}

test('a reload and a link restore the situation and its run', { tag: '@core' }, async ({ page, player }) => {
  await page.goto('sandbox/raft/');
  await player.ready();
  await page.getByLabel('Start from').selectOption({ index: 1 });
  await player.act({ script: 'skew S2 1s' });
  await player.call('pause');
  const [digest, link] = [await player.digest(), await player.call<string>('export', 'link')];
  for (const open of [() => page.reload(), () => page.goto('about:blank').then(() => page.goto(link))]) {
    await open();
    await player.ready();
    await expect(page.getByLabel('Start from')).toHaveValue('1');
    expect(await player.digest()).toBe(digest);
  }
});

test('a change to the number of servers can be undone', { tag: '@core' }, async ({ page, player }) => {
  await page.goto('sandbox/raft/?at=0');
  await player.ready();
  await player.act({ crash: 'S3' });
  const digest = await player.digest();
  await button(page, 'More servers').dblclick();
  await expect(player.node('S7')).toBeVisible();
  await expect(player.button(/^Dares/)).toHaveCount(0);
  await button(page, 'Undo').dblclick();
  await expect(button(page, 'Restart S3')).toBeVisible();
  await expect(player.button(/^Dares/)).toBeVisible();
  expect(await player.digest()).toBe(digest);
  await button(page, 'Undo').click();
  await expect(button(page, 'Restart S3'), 'and then the crash').toHaveCount(0);
});

test('the caption tells of an overwritten entry', async ({ page, player }) => {
  await page.goto('sandbox/raft/?at=0');
  await player.ready();
  await player.perform('partition S1 C1 | S2 S3 S4 S5\ninvoke C1 write list=eggs\nrun 1s\npartition S1 | C1 S2 S3 S4 S5');
  const leader = (await player.view()).nodes.findLast((node) => node.role === 'leader')!.id;
  await player.perform(`invoke ${leader} write list=tea\nrun 300ms\nheal all\nrun 300ms`);
  await expect(player.caption).toContainText(/S1.*(conflict|erase)/);
});

test('a passing violation stays in the caption and on the timeline', async ({ page, player }) => {
  await page.goto('sandbox/lease-lock/?at=0');
  await player.ready();
  await player.act({ drift: 'Lock', ppm: 1_000_000 });
  for (const hasTwoHolders of [true, false]) {
    await player.stepUntil((view) => view.verdicts.some(({ why }) => why.includes('multiple clients')) === hasTwoHolders);
  }
  await expect(player.caption).toContainText('Violated at');
  await expect(page.locator('.rail .violated-at')).toHaveCount(1);

  // The same run in one jump, which never displays the violation.
  const [{ event }, text] = [await player.view(), await player.caption.locator('.violated-at').innerText()];
  await page.goto('sandbox/lease-lock/?at=0');
  await player.ready();
  await player.act({ drift: 'Lock', ppm: 1_000_000 });
  await player.perform(`run ${event - (await player.view()).event} events`);
  await expect(player.caption).toContainText(text);
  await expect(page.locator('.rail .violated-at')).toHaveCount(1);
});

test('the caption ignores heartbeats, except when stepping', async ({ player }) => {
  await player.openSandbox('raft', '?at=200');
  await expect(player.caption).toHaveText(/^S3 timed out first\. S3 wins a majority[^.]*\.$/);
  await player.press('One event forward');
  await expect(player.caption).toContainText('AppendEntries');
});

test('the timeline marks faults, and acting in the past leads to Compare', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=60');
  await player.timeline.fill('30');
  await player.perform('crash S2\ninvoke C1 write x=1');
  await expect(page.locator('.rail i:not(.fork)')).toHaveCount(1);
  await button(page, 'Compare').click();
  await expect(player.inspector.getByRole('tab', { name: 'Compare', selected: true })).toBeVisible();
});

test('an embedded sandbox obeys its parameters', async ({ page, player }) => {
  await page.setViewportSize({ width: 700, height: 560 });
  await player.openEmbed('free/raft', '?lock=faults&controls=play');
  for (const control of [button(page, 'More servers'), page.getByLabel('Start from')]) await expect(control).toBeDisabled();
  await expect(player.timeline).toHaveCount(0);
  await expect(page.getByRole('link', { name: 'Open in Faultline' })).toBeVisible();
  await button(page, 'Show panel').click();
  await expect(player.inspector).toBeVisible();
  await player.openEmbed('free/raft', '?hide=details,share');
  await player.node('S1').press('Enter');
  for (const part of [player.inspector, button(page, 'More servers'), page.getByRole('link')]) await expect(part).toHaveCount(0);
});

test('a sandbox links to the list of protocols', async ({ page, player, baseURL }) => {
  await player.openSandbox('raft');
  await page.getByRole('link', { name: 'All protocols', exact: true }).click();
  await expect(page).toHaveURL(`${baseURL}sandbox/`);
});

test('long state is a tree whose groups open and close', async ({ page, player }) => {
  await page.goto('sandbox/zookeeper/?at=0');
  await player.ready();
  await player.inspect('State');
  await page.getByRole('group', { name: 'Node', exact: true }).getByRole('button', { name: 'ZooKeeper' }).click();
  await expect(page.getByRole('rowheader', { name: 'stable', exact: true })).toBeVisible();
  await button(page, 'peer').press('Enter');
  await expect(button(page, 'peer')).toHaveAttribute('aria-expanded', 'false');
  await expect(page.getByRole('rowheader', { name: 'stable', exact: true })).toHaveCount(0);
});

test('only the panel’s own buttons resize the stage', async ({ page, player }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto('sandbox/raft/?at=0');
  await player.ready();
  const box = async () => (await player.stage.boundingBox())!;
  const before = await box();
  for (const name of ['Skew clock', '1 branch', /^Dares/, 'Share']) {
    await player.button(name).click();
    expect(await box(), String(name)).toEqual(before);
  }
  await button(page, 'Widen the panel').click();
  expect((await box()).width).toBeLessThan(before.width);
  await button(page, 'Hide panel').click();
  expect((await box()).width).toBeGreaterThan(before.width);
  await expect(player.caption).toBeInViewport();
});
