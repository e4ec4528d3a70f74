// Copies of the same data: two phones that are changed apart, and a history that is put into an order by hand.
import { expectClean } from '../pages/clean';
import { expect, test } from '../pages/journey';

test('two phones each add an egg in a tunnel, and the list says one', async ({ page, player }) => {
  await player.openLesson('crdts');
  // Who lets time go on before he has tapped anybody is told so.
  await player.lesson.getByRole('button', { name: 'Let it run' }).click();
  await expect(player.lesson).toContainText('Tap first, and then let it run.');
  await player.node('Ana').click();
  await player.node('Bo').click();
  // Time stands still until both have been asked.
  await expect(player.lesson.getByRole('button', { name: 'Let it run' })).toBeVisible();
  await player.lesson.getByRole('button', { name: 'Let it run' }).click();
  await expect.poll(async () => (await player.status()).phase).toBe('told');
  await expect(page.getByRole('note')).toContainText('So: 1.');
  await expect(player.lesson).toContainText('An egg is missing.');
});

test('a history is put into an order by dragging', async ({ page, player }) => {
  await player.openLesson('linearizability', '?step=2');
  const board = page.getByRole('region', { name: 'Line of time' });
  await expect(board).toContainText('Bo read 0:0, but Ana saved 1:0 before that.');
  const point = (await board.getByRole('slider', { name: 'Bo read 0:0' }).boundingBox())!;
  await page.mouse.move(point.x + point.width / 2, point.y + point.height / 2);
  await page.mouse.down();
  await page.mouse.move(point.x - 3 * point.width, point.y + point.height / 2, { steps: 4 });
  await page.mouse.up();
  await expect(board).toContainText('This order explains every answer.');
  expect((await player.status()).phase).toBe('told');
});

test('where no order explains the answers, keys find none, and the page says why', async ({ page, player }) => {
  await player.openLesson('linearizability', '?step=3');
  const board = page.getByRole('region', { name: 'Line of time' });
  const later = board.getByRole('slider', { name: 'Cleo read 0:0' });
  await later.press('ArrowLeft');
  await later.press('ArrowLeft');
  await expect(later).toHaveAttribute('aria-valuetext', 'number 3 of 3');
  await board.getByRole('button', { name: 'No order explains it' }).press('Enter');
  await expect(board).toContainText('Bo read 1:0. Only after that did Cleo ask, and Cleo read 0:0.');
  expect((await player.status()).phase).toBe('told');
});

test('at the end the learner’s own runs are points on a map', async ({ page, player }) => {
  await player.openLesson('choose-two');
  const make = async (name: string) => {
    await player.lesson.getByRole('button', { name: new RegExp(`^${name}`) }).click();
    await player.call('seek', { end: true });
    await expect(player.lesson.getByRole('button', { name: new RegExp(`^${name}, (right|wrong)`) })).toBeVisible();
  };
  await make('Leave it');
  await make('Cut it');
  await player.go.click();
  await player.stage.getByRole('button', { name: 'link Oslo to Rome' }).press('Enter');
  await player.menuItem('Cut the line').click();
  await expect(player.lesson).toContainText('One of them was wrong.');
  await player.toTheEnd();
  const map = player.lesson.getByRole('table', { name: 'Your runs' });
  // Two ways to Oslo, two to Rome, and back: 10 milliseconds each.
  await expect(map.getByRole('row')).toHaveText([
    'Nobody missed what was saved', /Fast cable\s*40 ms/, /Both wait\s*for ever/, 'Somebody heard old news', /Both answer\s*\d+ ms/,
  ]);
  await expectClean(page, 'the map');
});

test('two dials are turned, each by itself, until the old answer is gone', async ({ player }) => {
  await player.openLesson('quorums');
  const [ana, bo] = ['Ana', 'Bo'].map((who) => player.lesson.getByRole('slider', { name: `${who} waits for` }));
  await bo.press('ArrowRight');
  await expect(player.lesson).toContainText('Only Cleo had the new code, and Bo heard Eve and Dan.');
  await ana.press('ArrowRight');
  await expect(ana).toHaveAttribute('aria-valuetext', '2 friends');
  await expect(bo).toHaveAttribute('aria-valuetext', '2 answers');
  await expect.poll(async () => (await player.status()).phase).toBe('told');
});

test('a second run keeps its name to its end, and no longer', async ({ player }) => {
  await player.openLesson('load-balancing', '?step=3');
  await player.option('About one second').click();
  await player.see();
  await expect(player.stage).toContainText('Now the door looks at two');
  await player.go.click();
  await expect(player.stage).not.toContainText('Now the door');
});

test('a note that is over leaves its place', async ({ page, player }) => {
  await player.openLesson('primary-backup', '?step=2');
  await player.option('When South has answered').click();
  await expect(page.getByRole('note', { name: 'There it is.' })).toBeVisible();
  await expect(page.getByRole('note', { name: 'I had to send it twice.' })).toHaveCount(0);
});
