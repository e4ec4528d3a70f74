// The Checks panel: disabling rules, searching for violations and replaying counterexamples.
import type { Page } from '@playwright/test';
import { test, expect, waitForRender } from '../pages/fixtures';
import type { Player } from '../pages/player';

interface SearchResult {
  states: number;
  depth: number;
  exhausted: boolean;
  ended: string;
  bounds: string;
  property: string | null;
  steps: number | null;
  counterexample: string | null;
  run: string | null;
}

/** Loads three servers and no clients, which keeps the state space small enough to exhaust. */
async function openSmallCluster(player: Player, params: Record<string, string> = {}) {
  await player.openSandbox('raft');
  await player.call('load', { protocol: 'raft', nodes: 3, params: { clients: '0', ...params }, seed: 1 });
}

const search = (page: Page) => page.getByRole('button', { name: 'Search', exact: true });
const rule = (page: Page) => page.getByRole('switch', { name: 'Persist vote' });
const results = (page: Page) => page.getByRole('region', { name: 'Search results' });

/** Opens the model checker, with its form unfolded. */
async function openSearch(player: Player) {
  await (await player.inspect('Model checker')).getByText('Search with your own bounds').click();
}

for (const [protocol, name] of [['raft', 'Persist vote'], ['raft', 'Commit current term'], ['paxos', 'Adopt highest'], ['two-phase-commit', 'Log decision']]) {
  test(`${protocol} without “${name}” has a failure to find, watch and share`, async ({ page, player }) => {
    test.slow();
    await page.goto(`sandbox/${protocol}/`);
    const settings = await player.inspect('Settings');
    await settings.getByRole('switch', { name }).uncheck();
    await settings.getByRole('button', { name: 'Find a failure' }).click();
    await results(page).getByRole('button', { name: 'Watch it' }).click({ timeout: 30_000 });
    const transport = page.getByRole('group', { name: 'Transport' });
    await expect(transport.getByRole('button', { name: 'Pause' })).toBeFocused();
    const violation = page.locator('.tab-badge');
    await expect(violation).toHaveCount(0);
    await expect(violation).toBeVisible({ timeout: 40_000 });
    await expect(transport.getByRole('button', { name: 'Play' })).toBeVisible();
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    const link = await page.getByLabel('Link to this run').inputValue();
    await page.goto('about:blank');
    await page.goto(link);
    await expect(violation).toBeVisible();
  });
}

test('search finds a replayable violation without persist-vote, and none with it', async ({ page, player }) => {
  await openSmallCluster(player);
  const panel = await player.inspect('Checks');
  await expect(panel.getByText('At most one leader is elected in any term').first()).toBeVisible();

  await openSearch(player);
  await rule(page).uncheck();
  await expect(player.liveRegion).toContainText('is off. The run has restarted');
  await search(page).press('Enter');
  const found = results(page).getByRole('listitem').first();
  await expect(found.getByRole('heading')).toContainText('Violated in 7 steps');
  await expect(found.getByRole('heading')).toBeFocused();
  await expect(found).toContainText('At most one leader');
  await expect(found).toContainText(/[\d,]+ states, depth \d+, [\d,]+ states per second/);

  // The counterexample opens one event before the violation.
  await found.getByRole('button', { name: 'Open before the violation' }).press('Enter');
  const before = (await player.view()).verdicts.find((verdict) => verdict.property === 'election-safety');
  expect(before?.holds).toBe(true);
  await expect(player.stage.getByRole('button', { name: /, in a violation$/ })).toHaveCount(0);
  await player.press('One event forward');
  const after = (await player.view()).verdicts.find((verdict) => verdict.property === 'election-safety');
  expect(after?.holds).toBe(false);
  expect(after?.nodes).toHaveLength(2);
  for (const id of after?.nodes ?? []) {
    await expect(player.node(id)).toHaveAccessibleName(/in a violation/);
  }
  await expect(player.stage.getByRole('button', { name: /, in a violation$/ })).toHaveCount(2);
  expect(await player.call<unknown[]>('branches')).toHaveLength(2);

  // The evidence lists both elections and is highlighted in every pane.
  await player.inspect('Properties');
  const end = (await player.view()).event;
  const evidence = panel.getByRole('list', { name: /^Evidence: At most one leader/ });
  const items = evidence.getByRole('button');
  await expect(items).toHaveCount(2);
  await expect(items.first()).toContainText(/^S\d leads/);
  await expect(items.last()).toContainText(/S\d leads: this causes the violation/);
  await player.inspect('Diagram');
  await expect(page.locator('.violation-marker')).toHaveAttribute('d', /A/);
  await expect(page.locator('.violation-path')).toHaveAttribute('d', /L/);
  await expect(player.spacetime.getByRole('button', { name: /, in a violation$/ })).toHaveCount(2);
  // Seeking to a piece of evidence keeps the highlight, although the property still holds at that point.
  await player.inspect('Properties');
  await items.first().focus();
  await page.keyboard.press('Enter');
  const evidenceBar = page.getByRole('region', { name: 'Evidence', exact: true });
  await expect(evidenceBar).toContainText(/were both elected leader in term 1/);
  await expect(evidenceBar.getByRole('button').first()).toBeFocused();
  const atEvidence = await player.view();
  expect(atEvidence.event).toBeLessThan(end);
  expect(atEvidence.verdicts.find((verdict) => verdict.property === 'election-safety')?.holds).toBe(true);
  await expect(player.stage.getByRole('button', { name: /, in a violation$/ })).toHaveCount(2);
  await expect((await player.inspect('Events')).locator('li.here')).toHaveClass(/in-violation/);
  await player.inspect('Checks');
  await evidenceBar.getByRole('button', { name: `Back to event ${end}` }).click();
  expect((await player.view()).event).toBe(end);
  await evidenceBar.getByRole('button', { name: 'Dismiss' }).click();
  await expect(evidenceBar).toHaveCount(0);

  await openSearch(player);
  await rule(page).check();
  await search(page).press('Enter');
  const exhausted = results(page).getByRole('listitem').first();
  await expect(exhausted.getByRole('heading')).toContainText('Exhausted: no violation within these bounds: 2 timeouts');
  await expect(exhausted).toContainText('1 restart');
  await expect(exhausted).toContainText(/\d,\d{3} states/);
  await expect(page.locator('body')).not.toContainText(/\bproved\b/);
});

test('the page stays responsive during a search, and canceling it leaves the run unchanged', async ({ page, player }) => {
  await player.openSandbox('raft');
  await player.call('step', 20);
  const digest = await player.digest();
  await openSearch(player);
  await page.getByLabel('Timeouts').fill('12');
  await page.getByLabel('Timeouts').press('Tab');
  // The warning about an unbounded search must appear before much memory is used. Record the usage at that
  // moment, because the test may read it much later.
  await page.evaluate(() => {
    const observer = new MutationObserver(() => {
      const warning = document.querySelector('.search-warning')?.textContent ?? '';
      if (!warning.includes('This search won’t finish')) return;
      observer.disconnect();
      document.documentElement.dataset.progressSnapshot = document.querySelector('.search-progress')!.textContent!;
    });
    observer.observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  await search(page).click();
  await expect(page.locator('.search-progress')).toContainText(/[1-9][\d,]* states/);
  const progress = await page.locator('html[data-progress-snapshot]').getAttribute('data-progress-snapshot');
  const memory = /([\d,]+) MiB/.exec(progress!)?.[1] ?? '';
  expect(memory, 'progress includes memory usage').not.toBe('');
  expect(Number(memory.replace(',', '')), 'MiB in use when the warning appears').toBeLessThan(128);
  await waitForRender(page);
  await page.getByRole('button', { name: 'Cancel', exact: true }).press('Enter');
  await expect(page.getByRole('button', { name: 'Find a failure' })).toBeFocused();
  await expect(page.locator('.search-progress')).toHaveCount(0);
  expect(await player.digest()).toBe(digest);
});

test('shows the distance to a violation and the next step toward it', async ({ page, player }) => {
  await openSmallCluster(player, { 'persist-vote': 'off' });
  await player.inspect('Model checker');
  const distance = page.locator('.distance-result');
  await page.getByRole('button', { name: 'How far is a violation from here?' }).click();
  await expect(distance.first()).toHaveText('You are 7 steps from a violation of election-safety.');
  await page.getByRole('button', { name: 'Show the next step' }).click();
  await expect(distance.last()).toContainText('Next: S');
  // Stepping forward hides the result, which applied to the previous state.
  await player.press('One event forward');
  await expect(page.getByText('You are 7 steps')).toHaveCount(0);
});

test('faultline.search finds counterexamples and validates its arguments', { tag: '@core' }, async ({ player }) => {
  await openSmallCluster(player, { 'persist-vote': 'off' });
  const before = await player.view();
  const found = await player.call<SearchResult>('search', { property: 'election-safety', faults: { restarts: 1 } });
  expect(found).toMatchObject({ exhausted: false, ended: 'found', property: 'election-safety', steps: 7 });
  expect(await player.view(), 'the current run is unchanged').toEqual(before);
  await player.call('load', { run: found.run });
  await player.call('step', 1);
  expect((await player.view()).verdicts.find((verdict) => verdict.property === 'election-safety')?.holds).toBe(false);
  // The counterexample script replays without errors.
  await player.call('load', { protocol: 'raft', nodes: 3, params: { clients: '0', 'persist-vote': 'off' }, seed: 1 });
  const lines = (found.counterexample ?? '').split('\n').filter((line) => !/^(protocol|nodes|seed|set|$)/.test(line));
  await player.perform(lines.join('\n'));

  await openSmallCluster(player);
  const limited = await player.call<SearchResult>('search', { property: 'election-safety', faults: 1, maxStates: 5_000 });
  expect(limited).toMatchObject({ states: 5_000, exhausted: false, ended: 'too-many-states', counterexample: null });
  expect(limited.bounds).toContain('1 fault in total');
  await expect(player.call('search', { property: 'election-safty' })).rejects.toThrow(/election-safety/);
  await expect(player.call('search', { faults: { restarts: -1 } })).rejects.toThrow(/0 to 20/);
  await expect(player.call('search', { faults: -1 })).rejects.toThrow(/0 to 20/);
  await expect(player.call('search', { faults: { reboots: 1 } })).rejects.toThrow(/unknown budget `reboots`.*restarts/);
  await expect(player.call('search', { maxStates: 1e9 })).rejects.toThrow(/0 to 4000000/);
});

test('search recovers from a worker that crashes or fails to start', async ({ page, player }) => {
  await openSmallCluster(player, { 'persist-vote': 'off' });
  await openSearch(player);
  // The worker crashes on its first request.
  await page.evaluate(() => {
    const RealWorker = window.Worker;
    (window as unknown as { Worker: unknown }).Worker = class extends RealWorker {
      postMessage() {
        this.dispatchEvent(new ErrorEvent('error', { message: 'out of memory', cancelable: true }));
        (window as unknown as { Worker: unknown }).Worker = RealWorker;
      }
    };
  });
  await search(page).click();
  await expect(page.getByRole('alert')).toContainText('the worker crashed: out of memory');
  await search(page).click();
  await expect(results(page).getByRole('heading', { level: 2 })).toContainText('Violated in 7 steps');
  // If no worker can be created, the search runs on the main thread.
  await page.evaluate(() => {
    (window as unknown as { Worker: unknown }).Worker = class {
      constructor() {
        throw new Error('forbidden');
      }
    };
  });
  await search(page).click();
  await expect(results(page).getByRole('heading', { level: 2 })).toHaveCount(2);
});

test('detects a worker that dies silently', async ({ page, player }) => {
  await openSmallCluster(player, { 'persist-vote': 'off' });
  await openSearch(player);
  await page.evaluate(() => {
    const RealWorker = window.Worker;
    (window as unknown as { Worker: unknown }).Worker = class extends RealWorker {
      postMessage() {
        this.terminate();
        (window as unknown as { Worker: unknown }).Worker = RealWorker;
      }
    };
  });
  const digest = await player.digest();
  await search(page).click();
  await expect(page.getByRole('alert')).toContainText('the worker stopped responding');
  expect(await player.digest(), 'the run is unchanged').toBe(digest);
  await search(page).click();
  await expect(results(page).getByRole('heading', { level: 2 })).toContainText('Violated in 7 steps');
});

test('generic checkers report when and why a violation occurred, and link to evidence', { tag: '@core' }, async ({ page, player }) => {
  // One replica takes the write, and another serves the read.
  await player.openSandbox('quorum-register');
  await player.call('load', { protocol: 'quorum-register', nodes: 3, params: { r: '1', w: '1', 'retry-after': '0s' }, seed: 1 });
  const panel = await player.inspect('Checks');
  const checker = (name: string | RegExp) => panel.getByRole('button', { name });
  // The liveness checker passes: requests complete once all faults are healed.
  await expect(checker('holds: Responds once all faults are healed')).toBeVisible();
  const nodes = (await player.view()).nodes;
  const client = nodes.find((node) => node.client)?.id;
  const first = nodes.find((node) => !node.client)?.id;
  await player.act({ invoke: client, operation: 'write x=1' });
  for (const message of (await player.view()).flights) {
    if (message.to !== first) await player.act({ drop: message.id });
  }
  await player.call('step', 4);
  await player.act({ invoke: client, operation: 'read x' });
  await player.act({ script: `drop ${client}->${first} Query` });
  await player.call('step', 6);
  await expect(checker('is violated: Linearizable')).toBeVisible();
  await checker('is violated: Read your writes').press('Enter');
  const status = page.getByRole('region', { name: 'Checker results' }).getByRole('status');
  await expect(status).toContainText(/after .*write x=1.*Since event \d+\./s);
  await expect(page.locator('.intervals .blamed')).toHaveCount(2);
  const items = panel.getByRole('list', { name: 'Evidence: Read your writes' }).getByRole('button');
  await expect(items).toHaveCount(2);
  const before = (await player.view()).event;
  await items.first().press('Enter');
  await expect(page.getByRole('region', { name: 'Evidence', exact: true })).toBeVisible();
  expect((await player.view()).event).toBeLessThan(before);
  await player.inspect('Diagram');
  await expect(page.locator('.violation-marker')).toHaveAttribute('d', /A/);
});

test('checks isolation levels for protocols that report transactions', async ({ player }) => {
  await player.openSandbox('two-phase-commit');
  await player.act({ invoke: 'C', operation: 'transfer 30 P1 P2' });
  await player.call('step', 30);
  const panel = await player.inspect('Checks');
  for (const name of ['Strictly serializable', 'Serializable', 'Snapshot isolation']) {
    await expect(panel.getByRole('button', { name: `holds: ${name}`, exact: true })).toBeVisible();
  }
  await player.act({ crash: 'C' });
  await expect(panel.getByRole('button', { name: 'holds: Responds once all faults are healed' })).toBeVisible();
});

test('checks and draws the client history', async ({ page, player }) => {
  await player.openSandbox('quorum-register');
  await player.call('load', { protocol: 'quorum-register', nodes: 3, params: { r: '1', w: '1' }, seed: 1 });
  const view = await player.view();
  const client = view.nodes.find((node) => node.operations.length > 0);
  await player.act({ invoke: client?.id, operation: client?.operations[0] });
  await player.call('step', 30);
  await player.inspect('Checks');
  const checkerResults = page.getByRole('region', { name: 'Checker results' });
  await expect(checkerResults.getByRole('button', { name: 'holds: Linearizable' })).toBeVisible();
  await expect(checkerResults.locator('.intervals li')).toHaveCount(1);
});
