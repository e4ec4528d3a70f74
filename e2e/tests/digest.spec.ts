// A seed produces the same trace in WebAssembly as in the native build.
import { execFile } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findCli } from '../pages/cli';
import { expect, test } from '../pages/fixtures';

const root = join(import.meta.dirname, '..', '..');

/** Runs a scenario with the CLI and returns the digest from its last line of output. */
async function nativeDigest(cli: string, args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(cli, ['run', ...args], { maxBuffer: 1 << 26 });
  return stdout.trim().split('\n').at(-1)!.replace('trace ', '');
}

/** Digests printed by the CLI. Changing one breaks existing links, so note it in the changelog. */
const PINNED: Record<string, string> = {
  raft: '4ef79640de284afc',
  'raft on a slow network': 'd625810af86769cb',
  'last writer wins': '6b527aef321b5413',
};

const scenarios: [string, string[], object, number][] = [
  ['raft', ['raft', '--seed', '7', '--events', '300'], { protocol: 'raft', seed: 7 }, 300],
  [
    'raft on a slow network',
    ['raft', '--seed', '11', '--nodes', '3', '--set', 'latency=exponential 20ms', '--events', '500'],
    { protocol: 'raft', seed: 11, nodes: 3, params: { latency: 'exponential 20ms' } },
    500,
  ],
  ['last writer wins', ['last-writer-wins', '--seed', '3', '--set', 'anti-entropy=500ms', '--events', '200'], { protocol: 'last-writer-wins', seed: 3, params: { 'anti-entropy': '500ms' } }, 200],
];

test('the browser and the CLI produce the same digests', { tag: '@core' }, async ({ player }) => {
  const cli = findCli();
  test.info().annotations.push({ type: 'native', description: cli ?? 'the CLI is missing or stale; comparing with the pinned digests only' });
  await player.openSandbox('raft');
  for (const [name, args, scenario, events] of scenarios) {
    const expected = PINNED[name];
    if (cli) expect(await nativeDigest(cli, args), 'changing a digest breaks existing links').toBe(expected);
    await player.call('load', scenario);
    const initialDigest = await player.digest();
    await player.call('step', events);
    expect((await player.view()).event).toBe(events);
    expect(await player.digest(), name).toBe(expected);
    // The digest only covers the trace up to the cursor.
    await player.call('seek', { event: events - 1 });
    expect(await player.digest()).not.toBe(expected);
    await player.call('seek', { event: 0 });
    expect(await player.digest()).toBe(initialDigest);
  }
});

test('every protocol matches its native digest over 200 seeds with faults', { tag: '@core' }, async ({ player }) => {
  const folders = join(root, 'crates', 'protocols', 'src');
  const slugs = readdirSync(join(root, 'dist', 'sandbox')).filter((name) => !name.includes('.'));
  expect(slugs).toContain('raft');
  await player.openSandbox('raft');
  for (const slug of slugs) {
    expect.soft(await player.call('selfTest', slug), slug).toBe(readFileSync(join(folders, slug.replaceAll('-', '_'), 'DIGEST'), 'utf8').trim());
  }
});
