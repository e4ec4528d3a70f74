// Small screens, reduced motion and themes.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { findCli } from '../pages/cli';
import { waitForRender, expect, extendFirstStep, test } from '../pages/fixtures';
import { allLessons } from '../pages/lesson';
import type { Player } from '../pages/player';

const pages: [string, (player: Player) => Promise<unknown>][] = [
  ['the home page', (player) => player.openHome()],
  ['a lesson', (player) => player.openLesson('raft-elections')],
  ['a lesson’s goal', (player) => player.openLesson('last-writer-wins', '?step=3')],
  ['the sandbox', (player) => player.openSandbox('raft', '?at=60')],
  ['an embed', (player) => player.openEmbed('raft-elections', '?view=both')],
];

for (const [label, open] of pages) {
  test(`${label} does not scroll horizontally`, { tag: ['@tablet', '@phone'] }, async ({ page, player, isMobile }) => {
    await open(player);
    const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    expect(await overflow()).toBeLessThanOrEqual(0);
    const panes = page.getByRole('tablist', { name: 'Panes' });
    for (const tab of await panes.getByRole('tab').all()) {
      await tab.click();
      expect(await overflow(), (await tab.textContent())!).toBeLessThanOrEqual(0);
    }
    if (isMobile) return;
    await page.setViewportSize({ width: 1440, height: 900 });
    await waitForRender(page);
    expect(await overflow(), 'on a desktop').toBeLessThanOrEqual(0);
  });
}

/** The results of `Canvas::lesson` by project: the picture's size without and with a chart or diagram below it. */
const SCREENS: Record<string, { window: [number, number]; full: string; reduced: string }> = {
  phone: { window: [390, 664], full: '390 332', reduced: '390 320' },
  tablet: { window: [1024, 768], full: '664 672', reduced: '664 522' },
  desktop: { window: [1440, 900], full: '1000 776', reduced: '1000 556' },
};

// The frame checks only hold in the browser if the style sheet gives the picture the size that they assume.
for (const [slug, number, kind] of [['overload', 1, 'a task'], ['queueing', 7, 'a chart'], ['overload', 1, 'a diagram']] as const) {
  test(`the picture keeps the size that the frame checks assume during a step with ${kind}`, { tag: kind === 'a task' ? ['@core', '@everywhere'] : '@everywhere' }, async ({ page, player }, info) => {
    const { window: [width, height], full, reduced } = SCREENS[info.project.name];
    const step = (await player.fetchLesson(slug)).steps[number - 1];
    const size = kind === 'a task' ? full : reduced;
    const cli = findCli();
    if (kind === 'a diagram') {
      await extendFirstStep(page, { show: 'diagram' });
    } else if (cli) {
      const window = `${width}x${height}`;
      execFileSync(cli, ['frames', slug, '--step', `${number}`, '--size', window, '--out', info.outputDir]);
      expect(readFileSync(info.outputPath(`step-${number}-start-${window}.svg`), 'utf8')).toContain(`viewBox="0 0 ${size}"`);
    }

    await page.setViewportSize({ width, height });
    await player.openLesson(slug, `?step=${number}`);
    const sizes = await player.stage.locator('.stage-field').evaluateHandle((field) => {
      const sizes: string[] = [];
      new ResizeObserver(([{ contentRect }]) => sizes.push(`${contentRect.width} ${contentRect.height}`)).observe(field);
      return sizes;
    });
    expect(await player.playStep(step)).toBe(true);
    await expect(page.locator('.lazy[aria-busy]')).toHaveCount(0);
    await waitForRender(page);
    expect(await sizes.jsonValue()).toEqual([size]);
    await expect(player.stage.locator('.picture'), 'one unit is one pixel').toHaveAttribute('viewBox', new RegExp(` ${size}$`));
  });
}

for (const [window, full, reduced] of [
  ['1366x650', '926 554', '926 404'],
  ['1280x720', '840 624', '840 474'],
  ['820x1100', '820 560', '820 560'],
  ['700x560-embed', '434 476', '434 344'],
  ['600x560-embed', '390 476', '390 344'],
]) {
  test(`the picture has the size that the frame checks assume at ${window}`, async ({ page, player }, info) => {
    const [width, height] = window.split('x').map((extent) => parseInt(extent));
    await page.setViewportSize({ width, height });
    for (const [slug, number, size] of [['overload', 1, full], ['queueing', 7, reduced]] as const) {
      await player[window.endsWith('-embed') ? 'openEmbed' : 'openLesson'](slug, `?step=${number}`);
      await expect.poll(() => player.stage.locator('.stage-field').evaluate((field) => `${field.clientWidth} ${field.clientHeight}`)).toBe(size);
      const cli = findCli();
      if (!cli) continue;
      execFileSync(cli, ['frames', slug, '--step', `${number}`, '--size', window, '--out', info.outputDir]);
      expect(readFileSync(info.outputPath(`step-${number}-start-${window}.svg`), 'utf8')).toContain(`viewBox="0 0 ${size}"`);
    }
  });
}

test('a large chart leaves room for the text and its buttons', { tag: '@phone' }, async ({ page, player }) => {
  await player.openLesson('queueing', '?step=3');
  await expect(page.locator('.live-chart.large')).toBeVisible();
  await player.leaveIntro();
  await page.getByRole('button', { name: 'Watch', exact: true }).dispatchEvent('click');
  for (const height of [664, 750, 800, 844]) {
    await page.setViewportSize({ width: 390, height });
    await expect(page.locator('.pane-lesson'), `${height} px`).toBeInViewport({ ratio: 0.99 });
  }
});

test('touch targets are at least 44 px', { tag: '@phone' }, async ({ page, player }) => {
  await player.openWorkbench('raft-commit', '?step=2');
  await player.call('seek', { event: 5 });
  await player.call('fork');
  const transport = page.getByRole('group', { name: 'Transport', exact: true });
  const targets = [...(await transport.getByRole('button').all()), ...(await page.getByRole('banner').getByRole('button').all())];
  expect(targets.length).toBeGreaterThan(6);
  const tooSmall: string[] = [];
  for (const target of targets) {
    const box = await target.boundingBox();
    const name = (await target.getAttribute('aria-label')) ?? (await target.textContent());
    if (!box || box.width < 44 || box.height < 44) tooSmall.push(`${name}: ${box?.width} × ${box?.height}`);
  }
  expect(tooSmall).toEqual([]);
});

for (const slug of allLessons()) {
  test(`${slug} opens every step without scrolling on a typical phone`, { tag: '@phone' }, async ({ page, player }) => {
    await page.setViewportSize({ width: 390, height: 750 });
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await player.openLesson(slug);
    await page.evaluate(() => document.fonts.ready);
    const { steps } = await player.fetchLesson(slug);
    const overflow = () => player.textOverflow();
    for (const [index, { title }] of steps.entries()) {
      if (index > 0) await page.keyboard.press('Shift+ArrowRight');
      await player.expectStep(index + 1, steps.length);
      await waitForRender(page);
      await expect.poll(overflow, `the first card of “${title}”`).toBeLessThanOrEqual(1);
      await player.leaveIntro();
      await expect.poll(overflow, title).toBeLessThanOrEqual(1);
    }
  });
}

test('a fix keeps its caption, so that its picture isn’t taken for the prediction’s', { tag: '@phone' }, async ({ page, player }) => {
  await page.setViewportSize({ width: 390, height: 750 });
  await player.openLesson('eight-fallacies', '?step=7');
  await player.leaveIntro();
  await player.option('Millions of likes').tap();
  await player.skipToOutcome();
  await player.playFollowUps();
  await expect(player.lesson.locator('.lesson-then + .lesson-why')).toBeInViewport();
  await expect(player.lesson.locator('.lesson-then')).toBeInViewport();
});

test('a tap on a machine raises the panel with its actions, and leaves the stage its size', { tag: '@phone' }, async ({ player }) => {
  await player.openSandbox('raft', '?at=60');
  const leader = (await player.view()).nodes.find((node) => node.role === 'leader')!.id;
  const stage = await player.stage.boundingBox();
  await player.node(leader).tap();
  await player.inspector.getByRole('button', { name: 'Crash', exact: true }).tap();
  expect(await player.stage.boundingBox()).toEqual(stage);
  await player.button('Hide panel').tap();
  await expect(player.tool('Crash server')).toBeVisible();
  expect((await player.view()).nodes.find((node) => node.id === leader)!.status).toBe('down');
});

test('the open panel covers neither the caption nor a machine in a small window', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=60');
  for (const size of [{ width: 390, height: 664 }, { width: 700, height: 560 }]) {
    await page.setViewportSize(size);
    for (const view of ['Diagram', 'State'] as const) {
      await player.inspect(view);
      await player.caption.click({ trial: true });
    }
    for (const id of ['S2', 'S4']) await player.node(id).click({ trial: true });
  }
});

/**
 * Plays a run and returns the largest number of distinct positions that any message takes between two events.
 * Stops once `limit` is reached or after `frames` frames, so the result doesn't depend on machine speed.
 */
async function positionsPerEvent(player: Player, limit: number, frames: number): Promise<number> {
  await player.openSandbox('raft', '?at=1&speed=0.005');
  await player.call('play');
  return player.page.evaluate(async ([limit, frames]) => {
    const { faultline } = window as unknown as { faultline: { view(): { event: number } } };
    const positions = new Map<string, Set<string>>();
    for (let i = 0; i < frames && ![...positions.values()].some((set) => set.size >= limit); i++) {
      await new Promise(requestAnimationFrame);
      for (const element of document.querySelectorAll('.picture .message')) {
        const key = `${faultline.view().event} ${element.id}`;
        if (!positions.has(key)) positions.set(key, new Set());
        positions.get(key)!.add(element.parentElement!.getAttribute('transform')!);
      }
    }
    return Math.max(0, ...[...positions.values()].map((set) => set.size));
  }, [limit, frames]);
}

test('messages animate unless reduced motion is requested', async ({ page, player }) => {
  // Without animation there would be at most two positions.
  expect(await positionsPerEvent(player, 3, 1_200)).toBeGreaterThan(2);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const reduced = await positionsPerEvent(player, Infinity, 72);
  expect(reduced, 'there are messages on the stage').toBeGreaterThan(0);
  // A sample may fall between an event and its render.
  expect(reduced).toBeLessThanOrEqual(2);
  const animationCount = await page.evaluate(() => document.getAnimations().filter((animation) => Number(animation.effect?.getTiming().duration) > 10).length);
  expect(animationCount).toBe(0);
});

test('the theme button cycles themes and persists the choice', async ({ page, player }) => {
  await player.openSandbox('raft');
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await page.emulateMedia({ colorScheme: 'light' });
  const cycle = async () => {
    if (!(await player.menuItem('Theme').isVisible())) await page.getByRole('button', { name: 'More', exact: true }).click();
    await player.menuItem('Theme').click();
  };
  await cycle();
  const light = await background();
  await cycle();
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  const dark = await background();
  expect(dark).not.toBe(light);
  await page.reload();
  await player.ready();
  expect(await background()).toBe(dark);
});

test('nothing in the header overlaps, at any width', async ({ page, player }) => {
  await player.openLesson('zookeeper', '?step=2');
  for (const width of [320, 390, 560, 699, 700, 714, 899, 900, 1199, 1200, 1440]) {
    await page.setViewportSize({ width, height: 800 });
    const edges = await page.locator('.lesson-header').locator('.top-title, .steps i, .details, .more').evaluateAll((parts) =>
      parts.map((part) => part.getBoundingClientRect()).flatMap(({ left, right }) => [left, right].map(Math.round)),
    );
    expect([...edges, width], `${width} px`).toEqual([...edges, width].sort((a, b) => a - b));
  }
});

test('a task stays in view after its prediction, and so does Undo', { tag: '@phone' }, async ({ page, player }) => {
  await page.setViewportSize({ width: 390, height: 750 });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await player.openLesson('message-loss', '?step=5');
  await player.leaveIntro();
  await player.lesson.locator('.answer').first().tap();
  const goal = player.lesson.locator('.goal-text');
  await expect(goal).toBeInViewport({ ratio: 1 });
  await player.tap(player.handle(/^(?!Drop ).* from Ana to Bo/));
  await player.finishRun();
  await expect(goal).toBeInViewport({ ratio: 1 });
  await player.lessonButton('Undo').tap();
});

test('a crowded picture takes room from the text, and gives it back', { tag: '@phone' }, async ({ page, player }) => {
  await page.setViewportSize({ width: 390, height: 750 });
  await player.openLesson('mapreduce', '?step=4');
  const height = async () => (await player.stage.locator('.stage-field').boundingBox())!.height;
  await expect.poll(height).toBeGreaterThan(375);
  await expect(player.stage.locator('.picture')).toHaveAttribute('viewBox', new RegExp(` ${await height()}$`));
  await page.keyboard.press('Shift+ArrowRight');
  await expect.poll(height).toBe(375);
});
