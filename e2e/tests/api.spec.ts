// Covers every method of the public `window.faultline` API.
import type { ActResult, Branch, LessonStatus, Operation, View } from '../pages/api';
import { expect, test } from '../pages/fixtures';

const HEX = /^[0-9a-f]{16}$/;

test('version, view, detail and digest describe the current run', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft');
  const version = await page.evaluate(() => (window as unknown as { faultline: { version: object } }).faultline.version);
  expect(version).toEqual({ app: expect.stringMatching(/^\d+\.\d+\.\d+/), run: expect.any(Number), digest: expect.any(String) });

  const start = await player.view();
  expect(start).toMatchObject({ time: 0, event: 0, flights: expect.any(Array), because: null });
  expect(start.nodes[0]).toMatchObject({ id: 'S1', status: 'up', role: 'follower', cells: expect.any(Array) });
  expect(start.links).toContainEqual({
    from: 'S1', to: 'S3', cut: false, loss: null, duplication: null, fifo: null, latency: null,
    bandwidth: null, queue: 0, held: false, dropped: [],
  });
  expect(start.verdicts).toContainEqual(expect.objectContaining({ property: 'election-safety', holds: true, why: '', nodes: [] }));
  expect(start.next[0]).toEqual({ text: expect.stringMatching(/\w/), due: expect.any(Number), node: expect.any(String) });

  const elected = await player.act({ script: 'run until leader' }).then(() => player.view());
  const message = elected.flights.find((message) => message.kind === 'AppendEntries')!;
  expect(message).toMatchObject({ id: expect.stringMatching(/^m\d+$/), kind: 'AppendEntries', sentAt: expect.any(Number), due: expect.any(Number) });
  expect(message.due).toBeGreaterThan(message.sentAt);
  expect(elected.because).toEqual({ text: expect.stringMatching(/^S\d/), source: expect.stringContaining('§'), rule: expect.stringMatching(/\w/) });

  const leader = elected.nodes.find((node) => node.role === 'leader')!.id;
  const detail = await player.call<Record<string, unknown>>('detail', leader);
  expect(JSON.stringify(detail)).toContain('currentTerm');
  expect(JSON.stringify(detail)).not.toBe(JSON.stringify(await player.call('detail', leader === 'S1' ? 'S2' : 'S1')));
  await expect(player.call('detail', 'S9')).rejects.toThrow(/unknown node S9/);
  await expect(player.call('detail')).rejects.toThrow(/detail expects/);
  expect(await player.digest()).toMatch(HEX);
});

test('load opens a lesson, protocol or run and rejects invalid arguments', { tag: '@core' }, async ({ player, errors }) => {
  errors.allow(/404: .*\/lesson\/no-such-lesson\/lesson.json|responded with a status of 404/);
  await player.openSandbox('raft');
  const small = await player.call<View>('load', { protocol: 'raft', nodes: 3, params: { clients: '0' }, seed: 9 });
  expect(small.nodes.map((node) => node.id)).toEqual(['S1', 'S2', 'S3']);
  expect(small.event).toBe(0);
  await player.call('step', 50);
  await player.act({ crash: 'S2' });
  const [run, digest, view] = [await player.call('export', 'json'), await player.digest(), await player.view()];

  const lesson = await player.call<View>('load', { lesson: 'message-loss' });
  expect(lesson.nodes.map((node) => node.id)).toEqual(['Ana', 'Bo']);
  expect(await player.digest()).not.toBe(digest);
  expect(await player.call('load', { run })).toEqual(view);
  expect(await player.digest()).toBe(digest);

  const invalid: [object, RegExp][] = [
    [{ protocol: 'paxos-made-up' }, /paxos-made-up/],
    [{ protocol: 'raft', params: { 'no-such-knob': '1' } }, /no-such-knob/],
    [{ protocol: 'raft', params: { 'election-min': 'soon' } }, /election-min/],
    [{ protocol: 'raft', nodes: 60_000 }, /\d/],
    [{ lesson: '../../etc' }, /no lesson/],
    [{ lesson: 'no-such-lesson' }, /no lesson|server responded with status 404/],
    [{ run: 'AAAA' }, /link/],
    [{ run: { version: 999 } }, /run/],
    [{ nonsense: 1 }, /load expects/],
  ];
  for (const [argument, error] of invalid) {
    await expect(player.call('load', argument), JSON.stringify(argument)).rejects.toThrow(error);
  }
  expect(await player.digest(), 'a failed load leaves the run unchanged').toBe(digest);
});

test('act returns its event, and step, seek, play and pause move the cursor', { tag: '@core' }, async ({ page, player }) => {
  await player.openSandbox('raft', '?speed=0.1');
  expect(await player.call<View>('step')).toMatchObject({ event: 1 });
  const afterTwenty = await player.call<View>('step', 19);
  expect(afterTwenty.event).toBe(20);
  const result: ActResult = await player.act({ crash: 'S2' });
  expect(result).toEqual({ event: 21, at: afterTwenty.time, text: expect.stringContaining('S2') });
  expect((await player.view()).nodes[1].status).toBe('down');
  expect((await player.act({ script: 'partition S1 S2 | S3 S4 S5' })).text).toContain('is partitioned');
  expect((await player.view()).links.find((link) => link.from === 'S1' && link.to === 'S3')!.cut).toBe(true);
  await player.call('step', 30);
  const [end, digest] = [await player.view(), await player.digest()];

  expect(await player.call<View>('seek', { event: 7 })).toMatchObject({ event: 7 });
  const middle = await player.call<View>('seek', { time: end.time / 2 });
  expect(middle.time).toBeLessThanOrEqual(end.time / 2);
  expect(await player.call<View>('seek', { end: true })).toEqual(end);
  expect(await player.digest()).toBe(digest);
  for (const bad of [{}, { event: -1 }, 'end']) await expect(player.call('seek', bad)).rejects.toThrow(/seek expects/);
  for (const bad of [-1, 1.5, 'x', 1e9]) await expect(player.call('step', bad)).rejects.toThrow(/step expects/);

  expect(await player.call('play')).toBe(true);
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(end.event);
  await player.call('pause');
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
});

test('act applies link, clock and disk faults and explains rejections', async ({ player }) => {
  await player.openSandbox('raft');
  await player.act({ script: 'run until leader' });
  await player.call('step', 60);
  const link = async () => (await player.view()).links.find(({ from, to }) => from === 'S1' && to === 'S2')!;
  const node = async () => (await player.view()).nodes.find(({ id }) => id === 'S2')!;

  expect((await player.act({ hold: ['S1', 'S2'] })).text).toBe('The link S1→S2 now holds all messages.');
  await player.act({ dropAll: ['S1', 'S2'], kind: 'RequestVote' });
  await player.act({ bandwidth: ['S1', 'S2'], is: '10KB/s' });
  expect(await link()).toMatchObject({ held: true, dropped: ['RequestVote'], bandwidth: '10KB/s' });
  await expect(player.act({ hold: ['S1', 'S2'] })).rejects.toThrow(/already on hold/);
  await player.act({ release: ['S1', 'S2'] });
  await player.act({ letThrough: ['S1', 'S2'], kind: 'RequestVote' });
  await player.act({ bandwidth: ['S1', 'S2'] });
  expect(await link()).toMatchObject({ held: false, dropped: [], bandwidth: null });

  await player.act({ jump: 'S2', by: 2_000_000 });
  expect(await node()).toMatchObject({ offset: 2_000_000 });
  await player.act({ syncClock: 'S2', with: 'S1', how: 'step' });
  const synced = await node();
  expect(Math.abs(synced.offset)).toBeLessThanOrEqual(synced.synced!.error);
  await expect(player.act({ syncClock: 'S2', with: 'S2', how: 'slew' })).rejects.toThrow(/its own reference/);

  await player.act({ disk: 'S2', latency: '20ms' });
  await player.act({ disk: 'S2', slow: 300 });
  await player.act({ disk: 'S2', full: true });
  expect(await node()).toMatchObject({ diskLatency: 20_000, diskSlow: 300, diskFull: true });
  await player.act({ disk: 'S2', free: true });
  await expect(player.act({ disk: 'S2', loud: true })).rejects.toThrow(/disk expects latency/);

  await expect(player.act({ corrupt: 'S2' })).rejects.toThrow(/its log is empty/);
  expect((await player.act({ crash: 'S2', keepingWrites: true })).text).toContain('its pending writes still reach the disk');
  await expect(player.act({ crash: 'S2', keepingWrites: true })).rejects.toThrow(/S2 is already down/);
});

test('fork and switchTo preserve both branches', async ({ player }) => {
  await player.openSandbox('raft');
  await player.call('step', 40);
  const originalDigest = await player.digest();
  await player.call('seek', { event: 10 });
  const forked = await player.call<Branch[]>('fork');
  expect(forked).toHaveLength(2);
  expect(forked[1]).toMatchObject({ index: 1, parent: 0, base: 10, current: true });
  await player.act({ crash: 'S1' });
  await player.call('step', 29);
  const forkDigest = await player.digest();
  expect(forkDigest).not.toBe(originalDigest);
  const branches = await player.call<Branch[]>('switchTo', 0);
  expect(branches[0]).toMatchObject({ current: true, length: 40 });
  await player.call('seek', { end: true });
  expect(await player.digest()).toBe(originalDigest);
  await player.call('switchTo', 1);
  await player.call('seek', { end: true });
  expect(await player.digest()).toBe(forkDigest);
  await expect(player.call('switchTo', 2)).rejects.toThrow(/from 0 to 1/);
});

test('history returns client operations and lesson returns progress', async ({ player }) => {
  await player.openSandbox('raft');
  expect(await player.call('lesson')).toMatchObject({ kind: 'playground', goals: [] });
  await player.act({ script: 'run until leader' });
  await player.act({ invoke: 'C1', operation: 'write x=7' });
  await player.act({ script: 'run 500ms' });
  const [operation] = (await player.call<Operation[]>('history')).filter((entry) => entry.call === 'write x=7');
  expect(operation).toEqual({
    process: 'C1', call: 'write x=7', result: 'ok', failed: false,
    invoked: expect.any(Number), invokedEvent: expect.any(Number),
    returned: expect.any(Number), returnedEvent: expect.any(Number),
  });

  await player.openLesson('partial-failure', '?step=2');
  const status = await player.call<LessonStatus>('lesson');
  expect(status).toMatchObject({ slug: 'partial-failure', step: 2, answers: [], tries: 0, hints: 0, score: 0, completed: false });
  expect(['ask', 'watch', 'turn', 'do', 'told']).toContain(status.phase);
  expect(status.goals).toContainEqual({ id: expect.any(String), text: expect.any(String), conditions: expect.any(Array), met: false });
});

test('export produces a script, JSON, a link, SVG and PNG', async ({ baseURL, player }) => {
  await player.openSandbox('raft', '?seed=3');
  await player.call('step', 30);
  await player.act({ crash: 'S2' });
  await player.call('step', 30);
  const digest = await player.digest();

  const script = await player.call<string>('export', 'script');
  expect(script).toMatch(/^protocol raft$/m);
  expect(script).toMatch(/crash S2$/m);
  const link = await player.call<string>('export', 'link');
  expect(link.startsWith(`${baseURL}sandbox/raft/#s=`)).toBe(true);
  const run = await player.call<{ version: number; cursor: number }>('export', 'json');
  expect(run).toMatchObject({ cursor: 61, scenario: { protocol: 'raft', seed: 3 } });
  for (const exported of [link, run]) {
    await player.call('load', { lesson: 'message-loss' });
    await player.call('load', { run: exported });
    expect(await player.digest()).toBe(digest);
  }

  const svg = await player.call<string>('export', 'svg');
  expect(svg).toMatch(/^<svg/);
  for (const id of ['S1', 'S5']) expect(svg).toContain(`>${id}<`);
  const png = await player.call<string>('export', 'png');
  const bytes = Buffer.from(png.replace('data:image/png;base64,', ''), 'base64');
  expect(bytes.subarray(1, 4).toString()).toBe('PNG');
  expect(bytes.readUInt32BE(16), 'rendered at twice the stage width').toBeGreaterThan(800);
  await expect(player.call('export', 'pdf')).rejects.toThrow(/export expects/);
});

test('on delivers events until unsubscribed', async ({ page, player }) => {
  const { steps } = await player.fetchLesson('raft-elections');
  // A dare's solution is a script, which `act` can run.
  const step = steps.findIndex((step) => step.playground);
  const [goal] = steps[step].goals!;
  await player.openLesson('raft-elections', `?step=${step + 1}`);
  await player.call('pause');
  const observed = await page.evaluate(async (solution) => {
    type On = (name: string, f: (value: unknown) => void) => () => void;
    const { faultline } = window as unknown as { faultline: { on: On; step(n: number): void; act(a: object): Promise<unknown> } };
    const received: Record<string, unknown[]> = { ready: [], event: [], goal: [], complete: [], resize: [] };
    const unsubscribers = Object.keys(received).map((name) => faultline.on(name, (value) => received[name].push(value)));
    const nextRender = () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    for (const script of solution.trim().split('\n')) {
      await faultline.act({ script });
      await nextRender();
    }
    const before = received.event.length;
    unsubscribers.forEach((f) => f());
    faultline.step(1);
    await faultline.act({ script: 'run 1ms' });
    await nextRender();
    return { received, before, after: received.event.length };
  }, goal.solution);
  expect(observed.received.ready, 'late subscribers get ready immediately').toHaveLength(1);
  expect(observed.received.event.at(-1)).toEqual({ event: expect.any(Number), time: expect.any(Number), text: expect.any(String), source: expect.any(String) });
  expect(observed.received.goal).toEqual([expect.objectContaining({ id: goal.id, met: true })]);
  expect(observed.received.complete).toEqual([]);
  expect(observed.before).toBeGreaterThan(1);
  expect(observed.after).toBe(observed.before);
  await expect(player.call('on', 'whatever', null)).rejects.toThrow(/on expects one of/);
  await expect(player.call('on', 'event', null)).rejects.toThrow(/a callback function/);
});

test('measure runs the requested number of deliveries', async ({ player }) => {
  await player.openSandbox('raft');
  const before = await player.view();
  for (const history of [false, true]) {
    const measured = await player.call<{ milliseconds: number; deliveries: number; events: number }>('measure', { protocol: 'raft', deliveries: 5_000, history });
    expect(measured.deliveries).toBe(5_000);
    expect(measured.events).toBeGreaterThan(5_000);
    expect(measured.milliseconds).toBeGreaterThan(0);
  }
  expect(await player.view(), 'the current run is unchanged').toEqual(before);
  await expect(player.call('measure', { protocol: 'nothing', deliveries: 5 })).rejects.toThrow(/nothing/);
  await expect(player.call('measure', { deliveries: 0 })).rejects.toThrow(/deliveries must be between/);
});
