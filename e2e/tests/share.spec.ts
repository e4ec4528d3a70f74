// Sharing a run as a link, and opening that link.
import type { Browser } from '@playwright/test';
import type { Branch } from '../pages/api';
import { Exchange } from '../pages/exchange';
import { turnPage } from '../pages/handout';
import { waitForRender, expect, test } from '../pages/fixtures';
import { Player } from '../pages/player';

/** Opens `link` in a new browser context, which has none of the sender's storage. */
async function openAsRecipient(browser: Browser, link: string): Promise<Player> {
  const recipient = new Player(await browser.newPage({ serviceWorkers: 'block' }));
  await recipient.page.goto(link);
  await recipient.ready();
  return recipient;
}

/** Returns the state that a link must reproduce: the lesson screen and the run. */
async function sharedState(player: Player) {
  return { heading: await player.page.locator('.lesson-step-title').textContent(), digest: await player.digest() };
}

/** Advances the run by two events, and returns its link and state. */
async function share(player: Player) {
  // A playground runs by itself.
  await player.call('pause');
  await player.call('step', 2);
  return { link: await player.call<string>('export', 'link'), state: await sharedState(player) };
}

test('a link restores a run with a crash, a dropped vote and a fork', { tag: '@core' }, async ({ browser, baseURL, player }) => {
  await player.openWorkbench('raft-commit', '?step=2');
  await player.call('load', { protocol: 'raft', nodes: 5, seed: 3 });
  const { nodes } = await player.stepUntil((view) => view.nodes.some((node) => node.role === 'leader'));
  const leader = nodes.find((node) => node.role === 'leader')!.id;

  await player.choose(player.node(leader), 'Crash');
  await expect(player.node(leader)).toHaveAccessibleName(/crashed/);
  const voting = await player.stepUntil((view) => view.flights.some((flight) => flight.kind === 'RequestVoteReply'));
  const vote = voting.flights.find((flight) => flight.kind === 'RequestVoteReply')!;
  await player.choose(player.message('RequestVoteReply', vote.from, vote.to), 'Drop');
  await expect(player.message('RequestVoteReply', vote.from, vote.to)).toHaveCount(0);
  await expect(player.liveRegion).toContainText(vote.from);

  await player.stepUntil((view) => view.nodes.some((node) => node.role === 'leader' && node.status === 'up'));
  const after = await player.view();
  const newLeader = after.nodes.find((node) => node.role === 'leader' && node.status === 'up')!.id;
  expect(newLeader).not.toBe(leader);
  await expect(player.node(newLeader)).toHaveAccessibleName(new RegExp(`^${newLeader}, leader`));

  for (let i = 0; i < 3; i++) await player.press('One event back');
  expect((await player.view()).event).toBe(after.event - 3);
  await player.page.keyboard.press('f');
  await player.choose(player.node(newLeader), 'Crash');
  await expect((await player.showBranches()).getByRole('listitem')).toHaveCount(2);
  const branches = await player.call<Branch[]>('branches');
  expect(branches.map((branch) => branch.current)).toEqual([false, true]);
  expect(branches[1].base).toBe(after.event - 3);

  await player.page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Share').click();
  const link = await player.page.locator('#sheet-text').inputValue();
  expect(link.startsWith(`${baseURL}lesson/raft-commit/?step=2#s=`)).toBe(true);
  const recipient = await openAsRecipient(browser, link);
  await expect.poll(() => recipient.digest()).toBe(await player.digest());
  expect(await recipient.view()).toEqual(await player.view());
  await recipient.page.getByRole('button', { name: 'Details', exact: true }).click();
  await expect(recipient.timeline).toHaveAttribute('aria-valuetext', (await player.timeline.getAttribute('aria-valuetext'))!);
  await recipient.page.close();
});

// An embed encodes its screen as a lesson does, so it only needs the last step and the summary.
for (const path of ['lesson/message-loss/', 'embed/message-loss/?step=8']) {
  test(`a link from each screen opens that screen, starting at ${path}`, async ({ browser, page, player }) => {
    await page.goto(path);
    await player.ready();
    for (let isEnd = false; !isEnd; ) {
      const { step, phase } = await player.status();
      isEnd = phase === 'end';
      const { link, state } = await share(player);
      const recipient = await openAsRecipient(browser, link);
      expect(await sharedState(recipient), link).toEqual(state);
      expect(await recipient.status(), 'a link does not complete the lesson').toMatchObject({ step, completed: false });
      await recipient.page.close();
      if (!isEnd) await turnPage(page.mainFrame());
    }
  });
}

// A prediction, a task and a repair.
for (const step of [1, 2, 4]) {
  test(`the recipient of a link can finish step ${step}`, async ({ browser, player }) => {
    await player.openLesson('message-loss', `?step=${step}`);
    const recipient = await openAsRecipient(browser, (await share(player)).link);
    await recipient.playStep((await player.fetchLesson('message-loss')).steps[step - 1]);
    expect(await recipient.status()).toMatchObject({ step, phase: 'told' });
    await recipient.page.close();
  });
}

test('a link with a missing or invalid step opens the step that its run belongs to', async ({ browser, player }) => {
  await player.openLesson('message-loss', '?step=2');
  const { link, state } = await share(player);
  for (const query of ['', '?step=0', '?step=42', '?step=x']) {
    const recipient = await openAsRecipient(browser, link.replace('?step=2', query));
    expect(await sharedState(recipient), query).toEqual(state);
    await expect(recipient.notice(/step/)).toHaveCount(query ? 1 : 0);
    await recipient.page.close();
  }
});

for (const path of ['lesson/message-loss/?step=3', 'embed/message-loss/?step=3']) {
  test(`${path} opens a link that only changes the fragment`, async ({ page, player }) => {
    await page.goto(path);
    await player.ready();
    const { link, state } = await share(player);
    await turnPage(page.mainFrame());
    // The address follows the step, except after another link. Put it back, so that opening this one doesn't reload the page.
    await page.evaluate((link) => history.replaceState(null, '', location.pathname + new URL(link).search), link);
    await page.evaluate((link) => (location.hash = new URL(link).hash), link);
    await expect.poll(() => sharedState(player)).toEqual(state);

    await page.evaluate(() => (location.hash = '#s=AAAA'));
    await expect(player.notice(/linked run/)).toBeVisible();
    expect(await sharedState(player), 'a damaged link changes nothing').toEqual(state);
  });
}

test('the sandbox opens a link that only changes the fragment', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=40');
  const [link, digest] = [await player.call<string>('export', 'link'), await player.digest()];
  await page.goto(link.split('#')[0]);
  await player.ready();
  await page.goto(link);
  await expect.poll(() => player.digest()).toBe(digest);
});

test('a pasted link opens its step, and going back restores the previous one', async ({ page, player }) => {
  await player.openLesson('message-loss', '?step=3');
  const { link, state } = await share(player);
  await player.openLesson('message-loss', '?step=2');
  const previous = await sharedState(player);
  const exchange = new Exchange(page);
  await exchange.paste(link);
  await expect.poll(() => sharedState(player)).toEqual(state);
  await exchange.statusBar.getByRole('button').first().click();
  await expect.poll(() => sharedState(player)).toEqual(previous);

  await player.openSandbox('raft');
  await exchange.paste(link);
  await page.waitForURL(/lesson\/message-loss/);
  await player.ready();
  await expect.poll(() => sharedState(player)).toEqual(state);
});

test('links out of an embed keep its step', async ({ page, player }) => {
  await player.openEmbed('message-loss', '?step=3');
  await expect(page.locator('.embed-foot a')).toHaveAttribute('href', 'lesson/message-loss/?step=3');
  await player.openLesson('message-loss', '?step=3');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Embed').click();
  await page.locator('.embed-more summary').click();
  // The last option starts the embed with the current run.
  await page.locator('.embed-more select').first().selectOption({ index: 2 });
  await expect(page.locator('#embed-text')).toHaveValue(/embed\/message-loss\/\?step=3#s=/);
});

/**
 * Starts copying from a sheet in the sandbox. Returns a function that makes the clipboard reject the write.
 */
async function startCopying(player: Player, sheet: 'Share' | 'Embed') {
  const { page } = player;
  await player.openSandbox('raft', '?at=60');
  const write = await page.evaluateHandle(() => {
    const write: { reject?: () => void } = {};
    navigator.clipboard.writeText = () => new Promise((_, reject) => (write.reject = reject));
    return write;
  });
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem(sheet).click();
  if (sheet === 'Embed') await page.locator('#embed-copy').click();
  await page.waitForFunction((write) => write.reject, write);
  return async () => {
    await write.evaluate((write) => write.reject!());
    await waitForRender(page);
  };
}

for (const [sheet, field] of [['Share', '#sheet-text'], ['Embed', '#embed-text']] as const) {
  test(`${sheet}: selects the text if the clipboard rejects it`, async ({ page, player }) => {
    const reject = await startCopying(player, sheet);
    await reject();
    await expect(page.locator(field)).toBeFocused();
    await expect(player.liveRegion).toContainText('Press Ctrl+C to copy it');
  });

  test(`${sheet}: a late clipboard error does not steal the focus`, async ({ page, player }) => {
    const reject = await startCopying(player, sheet);
    const closeButton = page.getByRole('button', { name: `Close ${sheet}`, exact: true });
    await closeButton.focus();
    await reject();
    await expect(closeButton).toBeFocused();
    await expect(player.liveRegion).toContainText("Couldn't copy");
  });
}
