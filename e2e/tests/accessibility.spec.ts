// Runs axe-core on every kind of page, in both themes and at every screen size.
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';
import type { Player } from '../pages/player';

// A sample of lessons, spread over the screen sizes. The last shows a history instead of the stage.
const lessons = {
  'message-loss': ['@desktop', '@phone'],
  'last-writer-wins': '@phone',
  'raft-elections': '@tablet',
  'two-phase-commit': '@desktop',
  linearizability: '@desktop',
};
for (const [slug, tag] of Object.entries(lessons)) {
  test(`${slug} is accessible at every step`, { tag }, async ({ page, player }) => {
    await player.openLesson(slug);
    for (let { phase } = await player.status(); phase !== 'end'; { phase } = await player.status()) {
      await expectAccessible(page, `step ${(await player.status()).step}`);
      if (phase === 'ask' && (await player.lesson.locator('.answer').count()) > 0) {
        await player.leaveIntro();
        await player.lesson.locator('.answer').first().click();
        await player.skipToOutcome();
        await expectAccessible(page, `step ${(await player.status()).step}, outcome`);
      }
      await page.keyboard.press('Shift+ArrowRight');
    }
    await expectAccessible(page, 'the end');
  });
}

test('the Details view is accessible', { tag: '@everywhere' }, async ({ page, player }) => {
  await player.openWorkbench('raft-commit');
  await expectAccessible(page, 'details');
});

const pages: [string, (player: Player) => Promise<unknown>][] = [
  ['the home page', (player) => player.openHome()],
  ['an embed', (player) => player.openEmbed('raft-elections', '?view=both')],
];
for (const [label, open] of pages) {
  test(`${label} is accessible`, { tag: '@everywhere' }, async ({ page, player }) => {
    await open(player);
    await expect(page.getByRole('heading', { level: 1 })).toHaveCount(1);
    await expectAccessible(page, label);
  });
}

test('the footer leads to the accessibility statement', async ({ page }) => {
  await page.goto('teach/');
  await page.locator('.site-foot').getByRole('link', { name: 'Accessibility' }).click();
  await expect(page.getByRole('heading', { name: 'Known problems' })).toBeVisible();
  await expectAccessible(page, 'the statement');
});

test('the 404 page is accessible', { tag: '@everywhere' }, async ({ page, errors }) => {
  errors.allow(/404/);
  await page.goto('lesson/no-such-lesson/');
  await expectAccessible(page, 'the 404 page');
});

test('the sandbox and its sheets are accessible', { tag: '@everywhere' }, async ({ page, player }) => {
  await player.openSandbox('raft', '?at=60&seed=x');
  await player.act({ crash: 'S2' });
  await player.act({ cut: ['S1', 'S3'] });
  await expectAccessible(page, 'sandbox');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Share').click();
  await expectAccessible(page, 'an open sheet');
});

test('the sandbox’s dares, branches and menus are accessible', { tag: '@everywhere' }, async ({ page, player }) => {
  await page.goto('sandbox/raft/?at=0');
  await player.ready();
  for (const name of [/^Dares/, '1 branch']) {
    await player.button(name).click();
    await expectAccessible(page, String(name), '.popover');
    await page.keyboard.press('Escape');
  }
  await player.choose(player.node('S1'), 'Disk');
  await expectAccessible(page, 'disk');
});

test('the inspector’s tabs are accessible', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=60');
  await player.act({ crash: 'S2' });
  for (const tab of ['Sequence', 'Events', 'State', 'Rules', 'Checks', 'Charts', 'Settings'] as const) {
    await player.inspect(tab);
    await expect(page.locator('.lazy[aria-busy]')).toHaveCount(0);
    await expectAccessible(page, tab, '.inspector');
  }
});

test('the Compare view is accessible', { tag: '@everywhere' }, async ({ page, player }) => {
  await player.openSandbox('raft', '?at=60');
  await player.act({ invoke: 'C1', operation: 'write x=1' });
  await player.act({ script: 'skew S2 -40ms' });
  await player.act({ script: 'run 200ms' });
  await player.call('seek', { event: 30 });
  await player.act({ crash: 'S1' });
  await player.act({ script: 'run 100ms' });
  await player.inspect('Compare');
  await expectAccessible(page, 'Compare');
});

test('violations, evidence and search results are accessible', { tag: '@everywhere' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.call('load', { protocol: 'raft', nodes: 3, params: { 'persist-vote': 'off' }, seed: 1 });
  // S2 forgets its vote when it restarts, and votes again in the same term.
  await player.perform(
    'fire S1 election\ndeliver S1->S2 RequestVote\ndeliver S2->S1 RequestVoteReply\ncrash S2\nrestart S2\n' +
      'fire S3 election\ndeliver S3->S2 RequestVote\ndeliver S2->S3 RequestVoteReply\ninvoke C1 write x=1',
  );
  await (await player.inspect('Model checker')).getByText('Search with your own bounds').click();
  await page.getByRole('button', { name: 'Search', exact: true }).click();
  await expect(page.getByRole('heading', { name: /Violated in/ })).toBeVisible();
  await expectAccessible(page, 'search');
  await player.inspect('Properties');
  await expect(page.getByRole('button', { name: /Responds once all faults are healed/ })).toBeVisible();
  await expectAccessible(page, 'violations');
  await page.getByRole('list', { name: /^Evidence: At most one leader/ }).getByRole('button').first().press('Enter');
  await expect(page.getByRole('region', { name: 'Evidence', exact: true })).toBeVisible();
  await expectAccessible(page, 'selected evidence');
});
