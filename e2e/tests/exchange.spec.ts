// Every export format can be imported again. Invalid files are rejected with a message and change nothing.
import { Exchange, parseCsv } from '../pages/exchange';
import { expect, test } from '../pages/fixtures';
import { Player } from '../pages/player';

/** Sets up a run with several kinds of faults and the cursor before the end. */
async function setUpFaultyRun(player: Player) {
  await player.openSandbox('raft', '?seed=11');
  // Only a diagram that is on the screen can be saved.
  await player.inspect('Sequence');
  await player.act({ script: 'run until leader' });
  await player.act({ invoke: 'C1', operation: 'write x=1' });
  await player.call('step', 12);
  await player.act({ crash: 'S2' });
  await player.act({ script: 'partition S1 S3 | S4 S5' });
  await player.call('step', 60);
  await player.act({ restart: 'S2' });
  await player.call('step', 30);
  await player.call('seek', { event: 80 });
}

const FORMATS = [
  ['file', 'run.json'],
  ['script', 'run.txt'],
  ['link', 'link.txt'],
  ['svg', 'stage.svg'],
  ['png', 'stage.png'],
  ['diagram-svg', 'diagram.svg'],
  ['diagram-png', 'diagram.png'],
] as const;

test('every export format imports as the same run', { tag: '@core' }, async ({ page, player }) => {
  await setUpFaultyRun(player);
  const [digest, view] = [await player.digest(), await player.view()];
  const texts: string[] = [];
  for (const [format] of FORMATS) texts.push(await player.call<string>('export', format));
  const exchange = new Exchange(page);
  await player.openSandbox('raft');
  for (const [i, [format, name]] of FORMATS.entries()) {
    await player.call('load', { protocol: 'raft' });
    const text = texts[i];
    const content = text.startsWith('data:') ? Buffer.from(text.split(',')[1], 'base64') : Buffer.from(text);
    await exchange.chooseFile(name, content);
    await exchange.expectOpened(`Opened ${name}: `);
    expect(await player.digest(), format).toBe(digest);
    expect((await player.view()).nodes, format).toEqual(view.nodes);
    await expect(exchange.statusBar).not.toContainText('match the file');
  }
});

test('a run file records its format and versions', async ({ player }) => {
  await setUpFaultyRun(player);
  const file = JSON.parse(await player.call<string>('export', 'file'));
  const version = await player.page.evaluate(() => (window as never as { faultline: { version: { app: string; digest: string } } }).faultline.version);
  expect(file).toMatchObject({
    format: 'faultline run',
    version: 1,
    app: version.app,
    trace: { algorithm: version.digest, digest: await player.digest(), every: 1 },
    run: { scenario: { protocol: 'raft', seed: 11 }, cursor: 80 },
  });
  expect(file.protocolVersion).toMatch(/^[0-9a-f]{8}$/);
  expect(file.trace.marks).toHaveLength(file.run.length * 6);
  expect(file.run).toEqual(await player.call('export', 'json'));
});

test('the CSV export has one row per event', async ({ player }) => {
  await setUpFaultyRun(player);
  const [header, ...rows] = parseCsv(await player.call<string>('export', 'csv'));
  expect(header).toEqual(['event', 'time_us', 'what', 'node', 'kind', 'message', 'from', 'to', 'rule', 'sentence']);
  const events = await player.call<{ event: number; at: number; text: string; rule: string }[]>('events', { from: 1, to: 100_000 });
  expect(rows.map((row) => [row[0], row[1], row[8], row[9]])).toEqual(
    events.map((event) => [String(event.event), String(event.at), event.rule, event.text]),
  );
  const crash = rows.find((row) => row[2] === 'crashed')!;
  expect(crash.slice(3, 8)).toEqual(['S2', '', '', '', '']);
});

test('links can be pasted, scripts dropped and the previous run restored', async ({ page, player }) => {
  const exchange = new Exchange(page);
  await setUpFaultyRun(player);
  const [digest, link] = [await player.digest(), await player.call<string>('export', 'link')];
  await player.openSandbox('raft', '?seed=3&at=25');
  await player.call('fork');
  await player.act({ crash: 'S1' });
  const [previousDigest, branches] = [await player.digest(), await player.call('branches')];
  await exchange.paste(link);
  await exchange.expectOpened('Opened Pasted text: ');
  expect(await player.digest()).toBe(digest);

  const back = page.getByRole('button', { name: 'Back to the previous run', exact: true });
  await back.focus();
  await page.keyboard.press('Enter');
  await expect.poll(() => player.digest()).toBe(previousDigest);
  expect(await player.call('branches'), 'all branches are restored').toEqual(branches);
  await back.click();
  await expect.poll(() => player.digest()).toBe(digest);

  await exchange.drop('protocol raft\nseed 5\nrun 33 events\ncrash S4\n');
  await exchange.expectOpened('Opened Dropped text: 34 events');
  await exchange.drop('crash S1\n', 'more.txt');
  await exchange.expectOpened('Opened more.txt: 1 event,');
  expect((await player.call<{ scenario: { seed: number } }>('run')).scenario.seed, 'a script without a header uses the current scenario').toBe(5);
});

test('a run from another version reports differences and replays as far as possible', async ({ page, player }) => {
  const exchange = new Exchange(page);
  await setUpFaultyRun(player);
  const file = JSON.parse(await player.call<string>('export', 'file'));
  const open = (change: (file: never) => void) => {
    const copy = structuredClone(file);
    change(copy as never);
    return exchange.drop(JSON.stringify(copy), 'theirs.json');
  };
  await open((copy: { app: string; protocolVersion: string }) => {
    copy.app = '9.1.0';
    copy.protocolVersion = 'ffffffff';
  });
  await exchange.expectOpened('it was made by Faultline 9.1.0, but this is');
  await expect(exchange.statusBar).toContainText('the raft protocol has changed from version ffffffff');
  await expect(exchange.statusBar).toContainText('Every event still replays identically.');

  await open((copy: { trace: { marks: string } }) => {
    copy.trace.marks = `${copy.trace.marks.slice(0, 41 * 6)}${'0'.repeat(copy.trace.marks.length - 41 * 6)}`;
  });
  await exchange.expectOpened('the replay diverges at event 42 (now: “');
  const divergent = await player.call<{ text: string }[]>('events', { from: 42, to: 42 });
  await expect(exchange.statusBar).toContainText(divergent[0].text);

  const lastValidEvent = file.run.interventions.at(-1).after as number;
  await open((copy: { run: { interventions: { action: unknown }[] } }) => {
    copy.run.interventions.at(-1)!.action = { crash: 1 };
  });
  await exchange.expectOpened(`The replay stopped at event ${lastValidEvent}: `);
  await expect(exchange.statusBar).toContainText('S2 is already down');
  expect((await player.view()).event).toBe(Math.min(80, lastValidEvent));
});

test('invalid files are rejected with a message and change nothing', async ({ page, player }) => {
  const exchange = new Exchange(page);
  await setUpFaultyRun(player);
  const file = JSON.parse(await player.call<string>('export', 'file'));
  const png = Buffer.from((await player.call<string>('export', 'png')).split(',')[1], 'base64');
  const before = [await player.digest(), await player.call('branches')];
  const withRunChange = (change: (run: typeof file.run) => void) => {
    const copy = structuredClone(file);
    change(copy.run);
    return JSON.stringify(copy);
  };
  const flipped = Buffer.from(png);
  flipped[200] ^= 1;
  const cases: [string, Buffer | string, RegExp][] = [
    ['empty.json', '', /it is empty/],
    ['cut.json', JSON.stringify(file).slice(0, -40), /invalid JSON: .+/],
    ['other.json', '{"format": "something"}', /expected the format “faultline run”/],
    ['list.json', '[1, 2]', /this JSON is not a run/],
    ['newer.json', JSON.stringify({ ...file, version: 2 }), /made by a newer Faultline/],
    ['third.json', withRunChange((run) => (run.interventions[2].action = { Explode: 1 })), /intervention 3 is invalid: unknown variant `Explode`/],
    ['cursor.json', withRunChange((run) => (run.cursor = run.length + 1)), /the cursor is at event/],
    ['endless.json', withRunChange((run) => (run.length = 4_000_000_000)), /the limit is 2000000/],
    ['protocol.json', withRunChange((run) => (run.scenario.protocol = '<img src=x>')), /unknown protocol `<img src=x>`; expected one of: /],
    ['knob.json', withRunChange((run) => (run.scenario.set = [['no-such-knob', '1']])), /no-such-knob/],
    ['script.txt', 'protocol raft\nrun 5 events\ncrush S1', /invalid script: .*line 3/i],
    ['photo.jpg', Buffer.from([0xff, 0xd8, 0xff, 0xe0, 0, 1]), /neither text nor a PNG/],
    ['plain.svg', '<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>', /this SVG doesn't contain a run/],
    ['cut.png', png.subarray(0, 300), /this PNG is damaged: it is truncated/],
    ['flipped.png', flipped, /this PNG is damaged: the embedded run's checksum/],
    ['address.txt', 'https://example.org/', /this URL doesn't contain a run/],
    ['link.txt', 'https://example.org/#s=AQAAAA', /damaged/],
    ['nested.json', '['.repeat(100_000), /invalid JSON|this JSON is not a run/],
    ['large.json', `{"x": "${'y'.repeat(5_000_000)}"}`, /too large/],
  ];
  for (const [name, content, error] of cases) {
    await exchange.chooseFile(name, content);
    await expect(exchange.statusBar, name).toContainText(`${name} cannot be opened: `);
    await expect(exchange.statusBar, name).toContainText(error);
  }
  expect([await player.digest(), await player.call('branches')]).toEqual(before);
  await expect(page.locator('img[src="x"]')).toHaveCount(0);
});

test('a run of another protocol opens on its own page and can be undone', async ({ page, player, baseURL }) => {
  const exchange = new Exchange(page);
  await setUpFaultyRun(player);
  const digest = await player.digest();
  await exchange.paste('protocol paxos\nseed 2\ninvoke P1 propose A\nrun until quiet');
  await expect(page).toHaveURL(`${baseURL}sandbox/paxos/`);
  await player.ready();
  await exchange.expectOpened('Opened Pasted text: ');
  expect((await player.call<{ scenario: { protocol: string } }>('run')).scenario.protocol).toBe('paxos');
  await page.getByRole('button', { name: 'Back to the previous run', exact: true }).click();
  await expect(page).toHaveURL(`${baseURL}sandbox/raft/`);
  await player.ready();
  await exchange.expectOpened();
  expect(await player.digest()).toBe(digest);
});

test('lessons and the home page accept dropped runs', async ({ page, player, baseURL }) => {
  const exchange = new Exchange(page);
  await player.openLesson('raft-elections');
  await player.answerCorrectly((await player.fetchLesson('raft-elections')).steps[0]);
  await player.call('step', 30);
  const up = (await player.view()).nodes.find((node) => node.status === 'up' && !node.client)!;
  await player.act({ crash: up.id });
  const [digest, file] = [await player.digest(), await player.call<string>('export', 'file')];
  await player.call('seek', { event: 3 });
  await exchange.drop(file, 'mine.json');
  await exchange.expectOpened('Opened mine.json');
  expect(await player.digest()).toBe(digest);
  await player.expectStep(1, (await player.status()).steps);

  await player.openHome();
  await expect(page.getByRole('navigation', { name: 'Site', exact: true })).toBeVisible();
  await exchange.drop(file, 'mine.json');
  await expect(page).toHaveURL(`${baseURL}lesson/raft-elections/`);
  await player.ready();
  await exchange.expectOpened('Opened mine.json');
  expect(await player.digest()).toBe(digest);

  await player.openHome();
  await expect(page.getByRole('navigation', { name: 'Site', exact: true })).toBeVisible();
  await exchange.drop('no run at all', 'x.txt');
  await expect(exchange.statusBar).toContainText('x.txt cannot be opened');
});

test('every format can be saved by keyboard', async ({ page, player }) => {
  const exchange = new Exchange(page);
  await setUpFaultyRun(player);
  const digest = await player.digest();
  await page.getByRole('button', { name: 'More', exact: true }).press('Enter');
  await player.menuItem('Share').press('Enter');
  const sheet = page.getByRole('region', { name: 'Share', exact: true });
  for (const [label, suffix, prefix] of [
    ['Run (JSON)', '.json', '{'],
    ['Run (script)', '.txt', 'protocol raft'],
    ['Events (CSV)', '.csv', 'event,time_us'],
    ['Stage (SVG)', '.svg', '<svg'],
    ['Stage (PNG)', '.png', '\u0089PNG'],
    ['Diagram (SVG)', '-diagram.svg', '<svg'],
    ['Diagram (PNG)', '-diagram.png', '\u0089PNG'],
  ]) {
    const button = sheet.getByRole('group', { name: 'Save' }).getByRole('button', { name: label, exact: true });
    await button.focus();
    const { name, content } = await exchange.download(() => page.keyboard.press('Enter'));
    expect(name).toBe(`faultline-raft-${digest}${suffix}`);
    expect(content.toString('latin1').startsWith(prefix), label).toBe(true);
    await expect(exchange.statusBar).toContainText(`Saved as ${name}.`);
  }
  const text = sheet.getByRole('textbox', { name: 'Link, script or JSON', exact: true });
  await text.fill('seed 9\nrun 12 events');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await exchange.expectOpened('Opened The text: 12 events');
  await expect(sheet, 'the sheet closes').toHaveCount(0);
  await expect(page.getByRole('button', { name: 'Back to the previous run', exact: true })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect.poll(() => player.digest()).toBe(digest);
});

test('records the stage as a video until stopped', async ({ page, player }) => {
  const exchange = new Exchange(page);
  await player.openSandbox('raft', '?speed=0.05');
  await exchange.openShareSheet();
  await page.getByRole('button', { name: 'Record the stage', exact: true }).click();
  const recorder = page.getByRole('region', { name: 'Recording', exact: true });
  await expect(recorder).toContainText(/Recording the stage: ([2-9]|\d\d+) s, [1-9]/);
  const stage = (await page.locator('.stage-field').boundingBox())!;
  await expect(recorder.getByRole('button', { name: 'Stop and save', exact: true })).toBeFocused();
  const { name, content } = await exchange.download(() => recorder.getByRole('button', { name: 'Stop and save', exact: true }).click());
  expect(name).toMatch(/^faultline-raft-[0-9a-f]{16}\.webm$/);
  expect(content.subarray(0, 4).toString('hex'), 'an EBML header').toBe('1a45dfa3');
  expect(content.length).toBeGreaterThan(2_000);
  // The video plays and has the stage's aspect ratio.
  const videoPage = await page.context().newPage();
  const size = await videoPage.evaluate(async (data) => {
    const video = document.createElement('video');
    video.src = `data:video/webm;base64,${data}`;
    await new Promise((resolve, reject) => {
      video.onloadeddata = resolve;
      video.onerror = () => reject(new Error('the video failed to load'));
    });
    return [video.videoWidth, video.videoHeight];
  }, content.toString('base64'));
  await videoPage.close();
  expect(size[0] / size[1]).toBeCloseTo(stage.width / stage.height, 1);

  await exchange.openShareSheet();
  await page.getByRole('button', { name: 'Record the stage', exact: true }).click();
  await recorder.getByRole('button', { name: 'Cancel recording', exact: true }).click();
  await expect(exchange.statusBar).toContainText('Recording discarded.');
});

test('reports when the browser cannot record', async ({ page, player }) => {
  await page.addInitScript(() => delete (window as { MediaRecorder?: unknown }).MediaRecorder);
  await player.openSandbox('raft');
  await new Exchange(page).openShareSheet();
  await expect(page.getByRole('group', { name: 'Record', exact: true })).toContainText('This browser cannot record');
});
