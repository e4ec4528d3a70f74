// Lessons about load: sending requests by tapping, visible queues and live charts.
import { expect, extendFirstStep, test } from '../pages/fixtures';

test('tapping sends requests until they queue, and the chart shows their latency', { tag: '@core' }, async ({ page, player }) => {
  await player.openLesson('queueing');
  const chart = player.stage.getByRole('figure');
  await expect(chart).toContainText('Time until each reply');
  await expect(player.primaryButton, 'the goal comes first').toBeHidden();
  // Let the first request complete before sending more, regardless of machine speed.
  await player.handle('1 photo').click();
  await expect(chart).toContainText(/Average \d+(\.\d+)? s/);
  await expect(async () => {
    for (let i = 0; i < 2; i++) await player.handle('4 photos').click();
    await expect(page.locator('.queue .envelope').first()).toBeAttached({ timeout: 500 });
    expect((await player.status()).phase).toBe('told');
  }).toPass();
  await expect(player.lesson).toContainText('The rest wait in a queue');
});

test('a machine can be tapped on its card or in the figure', async ({ player }) => {
  // Server 3 is slow, so two more requests make its queue too long.
  await player.openLesson('load-balancing');
  await player.node('web-3').click();
  await player.finishRun();
  // Clicking its queue has the same effect as clicking its card.
  await player.tap(player.stage.locator('.proxy').nth(2));
  await expect(player.lesson).toContainText('That request is fourth in line');
});

test('the chart shows two series side by side', async ({ page, player }) => {
  await extendFirstStep(page, {
    playground: undefined,
    goals: undefined,
    stage: { settings: { set: [{ knob: 'users.rate', value: '0.8' }] }, script: 'run 60s' },
    chart: { title: 'Requests', of: 'response time', shows: 'count', names: ['Answered'], also: [{ label: 'Sent', metric: 'requests' }] },
  });
  await player.openLesson('queueing');
  await player.skipToOutcome();
  const chart = player.stage.getByRole('figure');
  await expect(chart).toContainText(/Answered [1-9]/);
  await expect(chart).toContainText(/Sent [1-9]/);
});

test('a multi-tier service can be configured, measured and crashed in the sandbox', async ({ player }) => {
  await player.openSandbox('service');
  // Drop the database's replica, and overload the web servers with users who never give up.
  for (const [knob, value] of [['db.replicas', '0'], ['web.time', '150ms'], ['users.calls.lb.timeout', 'null']]) {
    await player.setKnob(knob, value);
  }
  const boxes = await Promise.all(['users', 'lb', 'web-1', 'cache', 'db'].map((name) => player.node(name).boundingBox()));
  const [users, balancer, ...servers] = boxes.map((box) => box!.x);
  expect(Math.max(users, balancer), 'requests enter the queues from the left').toBeLessThan(Math.min(...servers));

  await player.act({ script: 'run 10s' });
  await player.inspect('Charts');
  const first = player.inspector.getByRole('figure').first();
  await expect(first).toContainText('Measured: response time');
  await expect(first).toContainText(/p99 \d\.\d+ s/);

  await player.choose(player.node('db'), 'Crash');
  expect((await player.view()).nodes.find((node) => node.id === 'db')!.status).toBe('down');
});

test('a server’s Pause button freezes it immediately', async ({ page, player }) => {
  await page.clock.install();
  const { steps } = await player.fetchLesson('tail-latency');
  await player.openLesson('tail-latency', `?step=${steps.findLastIndex((step) => step.playground) + 1}`);
  await player.lessonButton('After 200 ms').click();
  // Pausing both replicas defeats the hedged request. Time stands still meanwhile, because pausing one wins another dare.
  await page.clock.pauseAt(Date.now() + 3_600_000);
  for (const server of ['server-1', 'server-2']) {
    await player.handle(server.replace('server-', 'Pause Server ')).click();
    expect((await player.view()).nodes.find((node) => node.id === server)!.status).toBe('paused');
  }
  await page.clock.resume();
  await expect(player.lesson).toContainText('when the second server is stuck too');
});

test('panes that lag under heavy traffic catch up on pause', async ({ page, player }) => {
  await player.openSandbox('service');
  const system = '{clients: {users: {rate: 1000, arrivals: even, calls: [{to: web}]}}, services: {web: {instances: 12}}}';
  await player.call('load', { protocol: 'service', params: { system, latency: 'constant 1s' } });
  await player.act({ script: 'run 1s' });
  const events = await player.inspect('Events');
  const before = await player.view();
  await player.call('play');
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before.event);
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  const { event, flights } = await player.view();
  expect(flights.length).toBeGreaterThan(before.flights.length);
  await expect(events.locator('[aria-current=true]')).toHaveAttribute('data-row', String(event));
});
