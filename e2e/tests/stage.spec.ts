// The stage: layouts, drawing partitions, zooming and large clusters.
import type { Locator, Page } from '@playwright/test';
import { expect, test, waitForRender } from '../pages/fixtures';
import type { Player } from '../pages/player';

async function center(target: Locator): Promise<{ x: number; y: number }> {
  const box = await target.boundingBox();
  if (!box) throw new Error('element is not visible');
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

/** Returns the cut links as sorted strings such as "S1>S4". */
async function cuts(player: Player): Promise<string[]> {
  const view = await player.view();
  return view.links.filter((link) => link.cut).map((link) => `${link.from}>${link.to}`).sort();
}

/** Returns the links between two groups in both directions, in the format of `cuts`. */
function between(a: string[], b: string[]): string[] {
  return a.flatMap((from) => b.flatMap((peer) => [`${from}>${peer}`, `${peer}>${from}`])).sort();
}

/** Returns a vertical line across the stage, halfway between two nodes. */
async function lineBetween(player: Player, left: string, right: string) {
  const [a, b] = [await center(player.node(left)), await center(player.node(right))];
  const field = await player.stage.locator('.picture').boundingBox();
  if (!field) throw new Error('stage is not visible');
  const x = (a.x + b.x) / 2;
  return { from: { x, y: field.y + 6 }, to: { x, y: field.y + field.height - 6 } };
}

async function drag(page: Page, from: { x: number; y: number }, to: { x: number; y: number }, drop = true) {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move((from.x + to.x) / 2, (from.y + to.y) / 2, { steps: 6 });
  await page.mouse.move(to.x, to.y, { steps: 6 });
  if (drop) await page.mouse.up();
}

/** Drags with one finger, using native touch events. */
async function swipe(page: Page, from: { x: number; y: number }, to: { x: number; y: number }) {
  const touch = await page.context().newCDPSession(page);
  const send = (type: 'touchStart' | 'touchMove' | 'touchEnd', points: { x: number; y: number }[]) =>
    touch.send('Input.dispatchTouchEvent', { type, touchPoints: points });
  await send('touchStart', [from]);
  for (let i = 1; i <= 12; i++) {
    const fraction = i / 12;
    await send('touchMove', [{ x: from.x + (to.x - from.x) * fraction, y: from.y + (to.y - from.y) * fraction }]);
  }
  await send('touchEnd', []);
}

test('drawing a line partitions the network, and Escape cancels it', async ({ page, player }) => {
  // A narrower stage would fold the chain into two rows.
  await page.setViewportSize({ width: 2200, height: 900 });
  await player.openSandbox('raft', '?layout=chain');
  const { from, to } = await lineBetween(player, 'S2', 'S3');

  await drag(page, from, to, false);
  await expect(player.stage.locator('.sketch')).toBeAttached();
  await page.keyboard.press('Escape');
  await expect(player.stage.locator('.sketch')).toHaveCount(0);
  await page.mouse.up();
  expect(await cuts(player)).toEqual([]);

  await drag(page, from, to);
  // C1 is at the left end of the chain, so it joins the left group.
  await expect.poll(() => cuts(player)).toEqual(between(['S1', 'S2', 'C1'], ['S3', 'S4', 'S5']));

  // A second line replaces the first.
  const second = await lineBetween(player, 'S3', 'S4');
  await drag(page, second.from, second.to);
  await expect.poll(() => cuts(player)).toEqual(between(['S1', 'S2', 'S3', 'C1'], ['S4', 'S5']));
  await expect(player.stage.locator('.crack, .wire.cut').first()).toBeAttached();

  await player.handle('Heal').click();
  await expect.poll(() => cuts(player)).toEqual([]);
});

test('a partition can be drawn by touch', { tag: '@phone' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  await waitForRender(page);
  const ids = (await player.view()).nodes.map((node) => node.id);
  const xs = await Promise.all(ids.map(async (id) => (await center(player.node(id))).x));
  // The arrangement depends on the room available, so cut off whichever nodes are leftmost.
  const left = ids.filter((_, index) => xs[index] < Math.min(...xs) + 10);
  const right = ids.filter((id) => !left.includes(id));
  const neighbor = right.reduce((a, b) => (xs[ids.indexOf(b)] < xs[ids.indexOf(a)] ? b : a));
  const { from, to } = await lineBetween(player, left[0], neighbor);
  await swipe(page, from, to);
  await expect.poll(() => cuts(player)).toEqual(between(left, right));
});

test('pinching zooms the stage and dragging pans it', { tag: '@phone' }, async ({ page, player }) => {
  await player.openSandbox('raft', '?at=20');
  const distance = async () => {
    const [a, b] = [await center(player.node('S1')), await center(player.node('S4'))];
    return Math.hypot(a.x - b.x, a.y - b.y);
  };
  const initialDistance = await distance();
  const field = await player.stage.locator('.picture').boundingBox();
  if (!field) throw new Error('stage is not visible');
  const touch = await page.context().newCDPSession(page);
  const [x, y] = [field.x + field.width / 2, field.y + field.height / 2];
  const send = (type: 'touchStart' | 'touchMove' | 'touchEnd', radius?: number) =>
    touch.send('Input.dispatchTouchEvent', {
      type,
      touchPoints: radius === undefined ? [] : [{ x: x - radius, y, id: 0 }, { x: x + radius, y, id: 1 }],
    });
  await send('touchStart', 30);
  for (let radius = 35; radius <= 90; radius += 5) await send('touchMove', radius);
  await send('touchEnd');
  await expect.poll(distance).toBeGreaterThan(initialDistance * 1.5);
  const before = await center(player.node('S1'));
  await swipe(page, { x, y }, { x: x + 60, y: y + 40 });
  const after = await center(player.node('S1'));
  expect(after.x - before.x).toBeGreaterThan(40);
  expect(await page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth)).toBe(true);
  await expect(page.getByRole('menu')).toHaveCount(0);
});

test('the sides of a partition can be picked by keyboard', async ({ player }) => {
  await player.openSandbox('raft');
  await player.tool('Partition').press('Enter');
  for (const node of ['S1', 'S2']) await player.node(node).press('Enter');
  await expect.poll(() => cuts(player)).toEqual(between(['S1', 'S2'], ['S3', 'S4', 'S5']));
});

test('machines glide to their places in a new layout', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=30');
  const places = await player.node('S1').evaluateHandle((node) => {
    const [sprite, seen] = [node.parentElement!, new Set<string | null>()];
    new MutationObserver(() => seen.add(sprite.getAttribute('transform'))).observe(sprite, { attributes: true });
    return seen;
  });
  await page.setViewportSize({ width: 1440, height: 650 });
  // A frame counts for at most 50 ms, so a slow machine shows as many places.
  await expect.poll(() => places.evaluate((seen) => seen.size)).toBeGreaterThan(5);
});

// The scene's own tests cover every layout. This checks that the browser draws one where they expect it.
test('a layout keeps all nodes on the stage without overlap', { tag: '@everywhere' }, async ({ page, player }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  for (const name of ['regions', 'grid']) {
    await player.openSandbox('raft', `?at=30&layout=${name}`);
    const field = await player.stage.locator('.stage-field').boundingBox();
    if (!field) throw new Error('stage is not visible');
    const positions: { x: number; y: number }[] = [];
    for (const id of ['S1', 'S2', 'S3', 'S4', 'S5', 'C1']) {
      const position = await center(player.node(id));
      expect(position.x, `${id} in ${name}`).toBeGreaterThan(field.x);
      expect(position.x, `${id} in ${name}`).toBeLessThan(field.x + field.width);
      expect(position.y, `${id} in ${name}`).toBeGreaterThan(field.y);
      expect(position.y, `${id} in ${name}`).toBeLessThan(field.y + field.height);
      for (const peer of positions) expect(Math.hypot(position.x - peer.x, position.y - peer.y), name).toBeGreaterThan(18);
      positions.push(position);
    }
  }
});

test('an unknown layout in the URL gets a notice', async ({ player }) => {
  await player.openSandbox('raft', '?layout=circle');
  await expect(player.notice('Ignored layout=circle in the URL: expected pair, ring')).toBeVisible();
});

test('handles 200 nodes and over 1,000 messages', async ({ page, player }) => {
  await player.openSandbox('last-writer-wins');
  await player.call('load', { protocol: 'last-writer-wins', nodes: 100 });
  await expect.poll(async () => (await player.view()).nodes.length).toBe(200);

  // Every node is still a button, and arrow keys move between them.
  await expect(player.stage.getByRole('button', { name: /^C100\b/ })).toHaveCount(1);
  await player.stage.locator('#node-7').hover();
  await expect(player.stage.locator('.name-tag')).toHaveText((await player.view()).nodes[7].id);
  await player.stage.locator('#node-0').focus();
  await page.keyboard.press('ArrowRight');
  await expect(player.stage.locator('#node-1')).toBeFocused();
  await page.keyboard.press('Shift+Enter');
  await expect(page.getByRole('menu')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(player.stage.locator('#node-1')).toBeFocused();
  await page.keyboard.press('c');
  await expect(player.stage.locator('#node-1')).toHaveAccessibleName(/crashed/);

  for (let i = 3; i <= 24; i++) await player.act({ script: `invoke C${i} write x=${i}` });
  for (let i = 0; i < 400 && (await player.view()).flights.length < 1_500; i++) await player.call('step', 5);
  const view = await player.view();
  expect(view.flights.length).toBeGreaterThan(1_000);
  // The next messages to arrive are still buttons.
  const next = view.flights.reduce((a, b) => (b.due < a.due ? b : a));
  await expect(player.message(next.kind, next.from, next.to).first()).toBeVisible();

  // The canvas is not empty.
  const painted = await player.stage.locator('canvas').evaluate((canvas: HTMLCanvasElement) => {
    const data = canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height).data;
    return data.some((value, i) => i % 4 === 3 && value > 0);
  });
  expect(painted).toBe(true);
});

test('the stage can be zoomed and reset to fit', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=20');
  const distance = async () => {
    const [a, b] = [await center(player.node('S1')), await center(player.node('S4'))];
    return Math.hypot(a.x - b.x, a.y - b.y);
  };
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const initialDistance = await distance();
  await player.node('S1').focus();
  await page.keyboard.press('+');
  expect(await distance()).toBeGreaterThan(initialDistance * 1.1);
  await page.keyboard.press('0');
  expect(Math.abs((await distance()) - initialDistance)).toBeLessThan(2);
});

/** Lists the texts on the stage that leave their item's computed bounds or the picture, or overlap another. */
async function textDefects(player: Player): Promise<string[]> {
  await player.page.evaluate(() => document.fonts.ready);
  return player.stage.locator('.picture').evaluate((picture) => {
    const texts = [...picture.querySelectorAll('text')].map((element) => {
      // A text's box includes its line spacing, which may overlap.
      const { left, right, top, bottom, height } = element.getBoundingClientRect();
      return { element, name: element.textContent, left, right, top: top + height / 5, bottom: bottom - height / 5 };
    });
    const defects = texts.length === 0 ? ['there is no text'] : [];
    for (const [index, text] of texts.entries()) {
      // A button's hit area is its item's computed bounds plus a margin of 4 px.
      const hitArea = text.element.closest('.handle')?.querySelector('.hit');
      const [box, margin] = [(hitArea ?? picture).getBoundingClientRect(), hitArea ? 3 : 0];
      const slack = Math.min(text.left - box.left, box.right - text.right, text.top - box.top, box.bottom - text.bottom);
      if (slack < margin) defects.push(`"${text.name}" is out of bounds`);
      for (const other of texts.slice(0, index)) {
        const overlaps = text.left < other.right && other.left < text.right && text.top < other.bottom && other.top < text.bottom;
        if (overlaps) defects.push(`"${text.name}" overlaps "${other.name}"`);
      }
    }
    return defects;
  });
}

test('rendered text stays inside its computed bounds and never overlaps', { tag: ['@core', '@desktop', '@phone'] }, async ({ page, player }) => {
  // Messages then jump straight to their computed positions.
  await page.emulateMedia({ reducedMotion: 'reduce' });
  for (const protocol of ['raft', 'two-phase-commit', 'last-writer-wins']) {
    await player.openSandbox(protocol, '?at=12');
    expect(await textDefects(player), protocol).toEqual([]);
  }
  for (const lesson of ['raft-elections', 'two-phase-commit', 'queueing']) {
    await player.openLesson(lesson);
    expect(await textDefects(player), lesson).toEqual([]);
  }
  await page.addStyleTag({ content: '.picture text { letter-spacing: 2em }' });
  expect(await textDefects(player), 'wider text is detected').not.toEqual([]);
});

test('a lost message keeps the label that the lesson gave it', async ({ page, player }) => {
  await player.openLesson('paxos', '?step=5');
  await expect(player.stage.locator('.lost-message'), 'losses during setup are hidden').toHaveCount(0);
  await player.openLesson('paxos', '?step=3');
  const { event } = await player.view();
  await player.option('Ana, though only one report has her').click();
  await player.finishRun();
  await player.call('seek', { event });
  const [{ id }] = (await player.view()).flights;
  const label = await page.locator(`#msg-${id.slice(1)} text`).textContent();
  await player.act({ drop: id });
  await expect(player.stage.locator('.lost-message text')).toHaveText(label!);
});

test('a message keeps its element in flight, and its receiver takes over the focus', async ({ page, player }) => {
  await player.openSandbox('raft', '?at=1');
  const { flights } = await player.stepUntil((view) => view.flights.length > 2);
  const last = flights.reduce((a, b) => (b.due > a.due ? b : a));
  const button = player.message(last.kind, last.from, last.to);
  await button.focus();
  const element = await button.elementHandle();
  await player.call('step', 1);
  await waitForRender(page);
  expect(await element!.evaluate((element) => element === document.activeElement)).toBe(true);
  while ((await player.view()).flights.some(({ id }) => id === last.id)) await player.call('step', 1);
  await expect(player.node(last.to)).toBeFocused();
});

test('Details names messages by kind, even in a lesson that labels them', async ({ player }) => {
  await player.openWorkbench('raft-elections');
  const { flights } = await player.stepUntil((view) => view.flights.length > 0);
  for (const { kind, from, to } of flights) await expect(player.message(kind, from, to)).not.toHaveCount(0);
});

test.describe('with reduced motion', () => {
  test.use({ contextOptions: { reducedMotion: 'reduce' } });

  test('messages do not move between events', async ({ player }) => {
    await player.openSandbox('raft', '?speed=0.05');
    await player.act({ script: 'run until leader' });
    await player.stepUntil((view) => view.flights.length > 0);
    await player.call('play');
    await expect.poll(async () => (await player.view()).flights.length).toBeGreaterThan(0);
    // Message positions depend only on the time of the last event.
    const moveCount = await player.stage.evaluate(async (stage) => {
      const positions = () => [...stage.querySelectorAll('.message')].map((element) => element.parentElement!.getAttribute('transform')).join();
      const api = (window as unknown as { faultline: { view(): { event: number } } }).faultline;
      let moved = 0;
      for (let i = 0; i < 40; i++) {
        const [event, before] = [api.view().event, positions()];
        await new Promise(requestAnimationFrame);
        if (api.view().event === event && positions() !== before) moved += 1;
      }
      return moved;
    });
    expect(moveCount).toBe(0);
  });
});
