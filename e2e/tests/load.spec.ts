// Streams of requests: a tap sends one, what waits is seen, and a chart grows with the run.
import { expect, test } from '../pages/journey';

test('guests are sent by taps until they wait, and the chart says how long', async ({ page, player }) => {
  await player.openLesson('one-server');
  const guests = player.node('Guests');
  const chart = player.stage.getByRole('figure');
  await expect(chart).toContainText('How long it took each guest');
  await expect(player.go, 'nothing would come of letting it run').toBeHidden();
  // The first is served before the others come, however fast they are.
  await guests.click();
  await expect(chart).toContainText(/On average \d+(\.\d+)? s/);
  await expect(async () => {
    for (let i = 0; i < 6; i++) await guests.click();
    expect((await player.status()).phase).toBe('told');
  }).toPass();
  await expect(player.lesson).toContainText('the queue never empties.');
  await expect(page.locator('.queue path').first()).toBeAttached();
});

test('a wiped board, a database that is woken up, three spares: one tap each, and the picture answers', async ({ player }) => {
  const told = async () => expect.poll(async () => (await player.status()).phase).toBe('told');

  await player.openLesson('caches');
  await player.node('Board').click();
  await told();
  await expect(player.lesson).toContainText('Until somebody is back');

  await player.openLesson('overload');
  await player.node('Office').click();
  await told();
  // It works again, and everybody still gives up.
  await expect(player.node('Office')).not.toContainText('frozen');
  await expect(player.stage.getByRole('figure')).toContainText(/Tickets sold 0\s*Questions asked \d{3}/);

  await player.openLesson('nines-and-traces');
  for (const machine of ['Web', 'Prices', 'Cards']) await player.node(machine).click();
  await told();
  await expect(player.stage).toContainText(/closed [12]\d h/);
});

test('two runs that follow each other stay beside each other in the chart', async ({ player }) => {
  await player.openLesson('load-balancing', '?step=3');
  await player.option('About three seconds').click();
  await player.see();
  const chart = player.stage.getByRole('figure');
  await expect(chart).toContainText(/Any till \d+(\.\d+)? s/);
  await expect(chart).toContainText(/The emptier of two \d+(\.\d+)? s/);
});

test('in free play a service is put together of tiers, measured and broken', async ({ page, player }) => {
  await player.openSandbox('service');
  for (const tier of ['Cache', 'Database']) await page.getByRole('switch', { name: tier, exact: true }).click();
  const boxes = await Promise.all(['C1', 'S1', 'K', 'D'].map((name) => player.node(name).boundingBox()));
  const left = boxes.map((box) => box!.x);
  expect(left, 'whoever asks stands before whom he asks').toEqual([...left].sort((a, b) => a - b));

  // More comes than the database can do: the cache forgets everything at once.
  for (const [group, knob, value] of [['Cache', 'Fresh', 'constant 0ms'], ['Database', 'Database work', 'constant 30ms']]) {
    await page.locator('summary').filter({ hasText: new RegExp(`^${group}$`) }).click();
    await page.getByRole('textbox', { name: knob, exact: true }).fill(value);
    await page.getByRole('textbox', { name: knob, exact: true }).press('Enter');
  }
  await player.act({ script: 'run 10s' });
  await player.inspect('Charts');
  const first = player.inspector.getByRole('figure').first();
  await expect(first).toContainText('Measured: response time');
  await expect(first).toContainText(/p99 \d\.\d+ s/);

  await player.choose(player.node('D'), 'Crash');
  expect((await player.view()).nodes.find((node) => node.id === 'D')!.status).toBe('down');
});

test('a tap freezes a server at once', async ({ player }) => {
  await player.openLesson('tail-at-scale', '?step=4');
  for (const server of ['Oslo', 'Rome']) await player.node(server).click();
  await expect(player.lesson).toContainText('when the second server is stuck, too');
});

test('panes that fell behind a crowd of messages catch up with a pause', async ({ page, player }) => {
  await player.openSandbox('service');
  await player.call('load', { protocol: 'service', nodes: 12, params: { every: 'constant 1ms', latency: 'constant 1s' } });
  await player.act({ script: 'run 1s' });
  const before = await player.view();
  await player.call('play');
  await expect.poll(async () => (await player.view()).event).toBeGreaterThan(before.event);
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  const { flights } = await player.view();
  expect(flights.length).toBeGreaterThan(before.flights.length);
  await expect(player.inspector.getByRole('tab', { name: 'Messages' })).toContainText(String(flights.length));
});
