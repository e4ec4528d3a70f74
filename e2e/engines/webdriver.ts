// A minimal WebDriver client for stock Firefox (over its Marionette protocol) and WebKitGTK (over HTTP).
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

/** The commands that the tests use, with each one's Marionette name and HTTP path. */
const COMMANDS = {
  navigate: ['WebDriver:Navigate', 'url'],
  execute: ['WebDriver:ExecuteScript', 'execute/sync'],
  findElement: ['WebDriver:FindElement', 'element'],
  switchToFrame: ['WebDriver:SwitchToFrame', 'frame'],
  performActions: ['WebDriver:PerformActions', 'actions'],
} as const;

type Send = (command: keyof typeof COMMANDS, parameters: object) => Promise<unknown>;

/** The browser's own timeouts are as long as a test's, so that a slow machine doesn't trigger them. */
const TIMEOUTS = { script: 600_000, pageLoad: 600_000 };

/** WebDriver's code points for special keys. */
export const Key = { Shift: '\uE008', ArrowRight: '\uE014' };

export class Browser {
  private constructor(
    private readonly send: Send,
    private readonly processes: Processes,
  ) {}

  /** Starts `engine` with an empty profile in `directory`. */
  static async launch(engine: string, directory: string): Promise<Browser> {
    await rm(directory, { recursive: true, force: true });
    await mkdir(directory, { recursive: true });
    const processes = new Processes();
    try {
      return new Browser(await (engine === 'firefox' ? startFirefox : startWebKit)(processes, directory), processes);
    } catch (error) {
      processes.kill();
      throw error;
    }
  }

  async goto(url: string) {
    await this.send('navigate', { url });
  }

  /** Runs `script` in the current frame and awaits its result. Arguments and result must be JSON values. */
  async evaluate<Args extends unknown[], Result>(script: (...args: Args) => Result, ...args: Args): Promise<Awaited<Result>> {
    const source = `return (async () => JSON.stringify([await (${script})(...JSON.parse(arguments[0]))]))()`;
    return JSON.parse((await this.send('execute', { script: source, args: [JSON.stringify(args)] })) as string)[0];
  }

  /** Directs later commands to the first child frame. */
  async enterFrame() {
    await this.send('switchToFrame', { id: 0 });
  }

  /** Directs later commands to the top-level page. */
  async leaveFrame() {
    await this.send('switchToFrame', { id: null });
  }

  /** Clicks the center of the first element that matches `selector`, sending real mouse events. */
  async click(selector: string) {
    const origin = await this.send('findElement', { using: 'css selector', value: selector });
    const actions = [{ type: 'pointerMove', origin, x: 0, y: 0 }, { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }];
    await this.send('performActions', { actions: [{ type: 'pointer', id: 'mouse', actions }] });
  }

  /** Presses `keys` together, sending real key events to the focused element. */
  async press(...keys: string[]) {
    const actions = [...keys.map((value) => ({ type: 'keyDown', value })), ...keys.toReversed().map((value) => ({ type: 'keyUp', value }))];
    await this.send('performActions', { actions: [{ type: 'key', id: 'keyboard', actions }] });
  }

  close() {
    this.processes.kill();
  }
}

/** The child processes of one browser. */
class Processes {
  private readonly children: ChildProcess[] = [];
  private log = '';
  private failure: string | undefined;

  constructor() {
    process.once('exit', () => this.kill());
  }

  spawn(command: string, args: string[], options: SpawnOptions = {}): ChildProcess {
    // Each child leads a process group, so that `kill` also reaches the browser's own subprocesses.
    const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'], detached: true, ...options });
    child.stderr?.on('data', (chunk) => (this.log += chunk));
    child.on('error', (error) => (this.failure = `${command}: ${error.message}`));
    child.on('exit', (code, signal) => (this.failure = `${command} exited with ${code ?? signal}`));
    this.children.push(child);
    return child;
  }

  /** Retries `attempt` until it returns a value. Gives up only if one of the processes dies. */
  async waitFor<T>(attempt: () => Promise<T | undefined>): Promise<T> {
    for (; !this.failure; await sleep(100)) {
      const value = await attempt().catch(() => undefined);
      if (value) return value;
    }
    throw new Error(`${this.failure}\n${this.log}`);
  }

  kill() {
    for (const child of this.children.splice(0).reverse()) {
      try {
        process.kill(-child.pid!);
      } catch {
        // The group has already exited, or this platform has no process groups.
        child.kill();
      }
    }
  }
}

async function startFirefox(processes: Processes, profile: string): Promise<Send> {
  // With port 0, Firefox picks a free port and writes it to the profile.
  const preferences = { 'marionette.port': 0, 'network.proxy.type': 0, 'dom.serviceWorkers.enabled': false };
  const lines = Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${value});\n`);
  await writeFile(join(profile, 'user.js'), lines.join(''));
  const installed = () => (spawnSync('firefox-esr', ['--version']).error ? 'firefox' : 'firefox-esr');
  const args = ['--headless', '--marionette', '--no-remote', '--profile', profile];
  processes.spawn(process.env.FAULTLINE_FIREFOX ?? installed(), args);
  const port = await processes.waitFor(async () => Number(await readFile(join(profile, 'MarionetteActivePort'), 'utf8')));

  // Each Marionette message is JSON with a `<byte length>:` prefix.
  const socket = connect(port, '127.0.0.1');
  const messages = (async function* () {
    let buffer = Buffer.alloc(0);
    for await (const chunk of socket) {
      buffer = Buffer.concat([buffer, chunk]);
      for (let colon; (colon = buffer.indexOf(':')) > 0; ) {
        const end = colon + 1 + Number(buffer.toString('ascii', 0, colon));
        if (buffer.length < end) break;
        yield JSON.parse(buffer.toString('utf8', colon + 1, end));
        buffer = buffer.subarray(end);
      }
    }
    throw new Error('Firefox closed the connection');
  })();
  await messages.next(); // The greeting.
  let lastId = 0;
  const request = async (name: string, parameters: object) => {
    const message = JSON.stringify([0, ++lastId, name, parameters]);
    socket.write(`${Buffer.byteLength(message)}:${message}`);
    const [, , error, result] = (await messages.next()).value;
    if (error) throw new Error(`${name}: ${error.message}`);
    return result?.value;
  };
  await request('WebDriver:NewSession', { timeouts: TIMEOUTS });
  return (command, parameters) => request(COMMANDS[command][0], parameters);
}

async function startWebKit(processes: Processes, directory: string): Promise<Send> {
  // Xvfb picks a free display number and writes it to file descriptor 3.
  const xvfb = processes.spawn('Xvfb', ['-displayfd', '3', '-screen', '0', '1440x900x24', '-nolisten', 'tcp'], {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  });
  let display = '';
  (xvfb.stdio[3] as Readable).on('data', (chunk) => (display += chunk));
  await processes.waitFor(async () => display.endsWith('\n'));

  const port = await freePort();
  processes.spawn(process.env.FAULTLINE_WEBKIT_DRIVER ?? 'WebKitWebDriver', [`--port=${port}`], {
    env: {
      ...process.env,
      DISPLAY: `:${display.trim()}`,
      GDK_BACKEND: 'x11',
      // Compile on the main thread, so that code changes tiers at the same point on any machine. See "WebKit traps"
      // in docs/testing.md.
      JSC_useConcurrentJIT: process.env.JSC_useConcurrentJIT ?? '0',
      WEBKIT_DISABLE_COMPOSITING_MODE: '1',
      XDG_CACHE_HOME: directory,
      XDG_DATA_HOME: directory,
    },
  });
  const origin = `http://127.0.0.1:${port}`;
  await processes.waitFor(async () => (await fetch(`${origin}/status`)).ok);
  const post = async (path: string, body: object) => {
    const response = await fetch(`${origin}/${path}`, { method: 'POST', body: JSON.stringify(body) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  };
  const { sessionId } = await post('session', { capabilities: { alwaysMatch: { timeouts: TIMEOUTS } } });
  return (command, parameters) => post(`session/${sessionId}/${COMMANDS[command][1]}`, parameters);
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
