// The features most likely to break in a browser engine other than Chromium.
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test as base, expect } from '@playwright/test';
import type { LessonStatus } from '../pages/api';
import { CourseServer } from '../pages/course';
import { Browser, Key } from './webdriver';

const LESSON = 'message-loss';
const root = join(import.meta.dirname, '..', '..');

/** The globals that the app defines, and those that the tests add. */
type AppWindow = Window & {
  faultline?: Record<string, (...args: unknown[]) => unknown>;
  handOut(format: string, name: string, slugs: string[], title: string): Promise<[string, Blob]>;
  events: string[];
  uncaught?: string[];
};
declare const window: AppWindow & typeof globalThis;

const test = base.extend<object, { engine: Browser }>({
  engine: [
    async ({}, use, { project }) => {
      const browser = await Browser.launch(project.name, join(project.outputDir, `${project.name}-profile`));
      await use(browser);
      browser.close();
    },
    { scope: 'worker', timeout: 600_000 },
  ],
});

// After a trap, the app just stops responding, so a timeout alone wouldn't say what went wrong.
test.afterEach(async ({ engine }, { status }) => {
  if (status === 'failed') console.log('Uncaught errors:', await engine.evaluate(() => window.uncaught));
});

/** Calls a method of `window.faultline`. */
function call<T>(engine: Browser, method: string, ...args: unknown[]): Promise<T> {
  return engine.evaluate((method, args) => window.faultline![method](...args), method, args) as Promise<T>;
}

const lessonStatus = (engine: Browser) => call<LessonStatus>(engine, 'lesson');

async function waitForApp(engine: Browser) {
  await engine.evaluate(() => {
    const uncaught: string[] = (window.uncaught = []);
    addEventListener('error', ({ message }) => uncaught.push(message));
    addEventListener('unhandledrejection', ({ reason }) => uncaught.push(String(reason)));
  });
  const isReady = () => Boolean(window.faultline?.run() && document.querySelector('[data-loaded] .app .node') && !document.querySelector('#first'));
  await expect.poll(() => engine.evaluate(isReady), 'the app starts').toBe(true);
}

/** Focuses the element that matches `selector` as soon as it exists, and presses `keys` on it. */
async function pressOn(engine: Browser, selector: string, ...keys: string[]) {
  const focus = (selector: string) => {
    const element = document.querySelector<HTMLElement>(selector);
    element?.focus();
    return element !== null && element === document.activeElement;
  };
  await expect.poll(() => engine.evaluate(focus, selector), `${selector} can be focused`).toBe(true);
  await engine.press(...keys);
}

/** Answers the first question, and lets its run play in real time until the outcome is shown. */
async function answerFirstQuestion(engine: Browser) {
  expect(await lessonStatus(engine)).toMatchObject({ step: 1, phase: 'ask', answers: [] });
  await engine.evaluate(() => document.querySelector('.answer')!.scrollIntoView({ block: 'center', behavior: 'instant' }));
  await engine.click('.answer');
  await expect.poll(() => lessonStatus(engine)).toMatchObject({ phase: expect.not.stringMatching(/ask|watch/), answers: [{ step: 1 }] });
}

/** Visits each remaining step and checks that its stage is drawn. */
async function finishLesson(engine: Browser) {
  const { step: first, steps } = await lessonStatus(engine);
  for (let step = first; step <= steps; step++) {
    await expect.poll(() => lessonStatus(engine)).toMatchObject({ step });
    const nodeWidth = () => document.querySelector('.app .node')?.getBoundingClientRect().width ?? 0;
    await expect.poll(() => engine.evaluate(nodeWidth), `the stage of step ${step}`).toBeGreaterThan(0);
    await pressOn(engine, '.lesson-step-title', Key.Shift, Key.ArrowRight);
  }
  await expect.poll(() => lessonStatus(engine)).toMatchObject({ phase: 'end', completed: true });
  await expect.poll(() => engine.evaluate(() => document.querySelector('.lesson .summary') !== null), 'the end screen').toBe(true);
}

test('a lesson can be played to the end', async ({ engine, baseURL }) => {
  await engine.goto(`${baseURL}lesson/${LESSON}/`);
  await waitForApp(engine);
  await answerFirstQuestion(engine);
  await finishLesson(engine);
  await engine.goto(`${baseURL}lesson/${LESSON}/`);
  await waitForApp(engine);
  expect((await lessonStatus(engine)).completed, 'progress is saved').toBe(true);
  await engine.evaluate(() => localStorage.clear());
});

test('a cross-site embed plays and reports to its host', async ({ engine, baseURL }) => {
  const course = await CourseServer.open();
  const html = `<script>events = []; onmessage = ({ data }) => events.push(data.name)</script>
    <iframe src="${baseURL}embed/${LESSON}/" width="760" height="520"></iframe>`;
  await course.show(engine, html);
  const events = () => engine.evaluate(() => window.events);
  await expect.poll(events).toEqual(expect.arrayContaining(['ready', 'resize']));
  await engine.enterFrame();
  await waitForApp(engine);
  await answerFirstQuestion(engine);
  await engine.leaveFrame();
  await expect.poll(events).toContain('answer');
  course.close();
});

test('a single-file handout can be created and played from disk', async ({ engine, baseURL }, info) => {
  await engine.goto(`${baseURL}sandbox/raft/`);
  await waitForApp(engine);
  const html = await engine.evaluate(async (slug) => (await window.handOut('html', slug, [slug], slug))[1].text(), LESSON);
  await mkdir(info.outputDir, { recursive: true });
  await writeFile(info.outputPath('handout.html'), html);
  await engine.goto(pathToFileURL(info.outputPath('handout.html')).href);
  await waitForApp(engine);
  await answerFirstQuestion(engine);
  await finishLesson(engine);
});

test('the search runs in a worker and finds a counterexample', async ({ engine, baseURL }) => {
  await engine.goto(`${baseURL}sandbox/raft/`);
  await waitForApp(engine);
  // The app silently falls back to the main thread, so check that a worker did the work.
  await engine.evaluate(() => {
    window.events = [];
    window.Worker = class extends window.Worker {
      constructor(url: string | URL, options?: WorkerOptions) {
        super(url, options);
        for (const type of ['message', 'error']) this.addEventListener(type, () => window.events.push(type));
      }
    };
  });
  await call(engine, 'load', { protocol: 'raft', nodes: 3, params: { clients: '0', 'persist-vote': 'off' }, seed: 1 });
  const result = await call(engine, 'search', { property: 'election-safety', faults: { restarts: 1 } });
  expect(result).toMatchObject({ ended: 'found', steps: 7 });
  expect(new Set(await engine.evaluate(() => window.events))).toEqual(new Set(['message']));
});

// Each digest covers 200 runs with faults. The Chromium suite checks every protocol; a sample keeps this step
// short.
test('digests match the native build', async ({ engine, baseURL }) => {
  const slugs = ['unreliable-link', 'last-writer-wins', 'two-phase-commit', 'paxos', 'raft'];
  await engine.goto(`${baseURL}sandbox/raft/`);
  await waitForApp(engine);
  for (const slug of slugs) {
    const pinned = readFileSync(join(root, 'crates', 'protocols', 'src', slug.replaceAll('-', '_'), 'DIGEST'), 'utf8').trim();
    expect.soft(await call(engine, 'selfTest', slug), slug).toBe(pinned);
  }
});
