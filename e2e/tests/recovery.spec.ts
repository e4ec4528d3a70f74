// Nothing is lost when a sandbox is reloaded, or when WebAssembly traps or Rust panics on any page.
import { writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import type { Frame, Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { CourseServer } from '../pages/course';
import { expect, test } from '../pages/fixtures';
import { createHandout, lessonStatus, turnPage } from '../pages/handout';
import { plainText } from '../pages/lesson';
import { StrictLms } from '../pages/platform';
import type { Player } from '../pages/player';

declare global {
  /** Executes WebAssembly's `unreachable` instruction. */
  function trap(): never;
  /** Makes the next call of a method, which the app imports, run `fail` instead. */
  function failOnce(object: object, method: string, fail: () => void): void;
  const faultline: Record<string, (argument?: unknown) => unknown>;
}

test.beforeEach(async ({ page, errors }) => {
  errors.allow(/unreachable|panicked at/);
  await page.addInitScript(() => {
    const module = Uint8Array.from(atob('AGFzbQEAAAABBAFgAAADAgEABwgBBHRyYXAAAAoFAQMAAAs='), (char) => char.charCodeAt(0));
    const failOnce = (object: Record<string, unknown>, method: string, fail: () => void) => {
      const original = object[method];
      object[method] = function () {
        object[method] = original;
        fail();
      };
    };
    Object.assign(window, { trap: new WebAssembly.Instance(new WebAssembly.Module(module)).exports.trap, failOnce });
  });
});

const notice = (page: Page | Frame) => page.locator('#restart-notice');

/** Runs `fault` in the page, and waits for the restart to show its notice. */
async function crash(page: Page | Frame, fault: () => unknown = () => setTimeout(trap), text = /and restarted/) {
  await page.evaluate(() => Object.assign(window, { isDoomed: true }));
  await page.evaluate(`setTimeout(${fault})`);
  await page.waitForFunction(() => !('isDoomed' in window));
  await expect(notice(page)).toHaveText(text);
}

function blockStorage(page: Page) {
  return page.addInitScript(() => {
    const get = () => {
      throw new DOMException('The operation is insecure.', 'SecurityError');
    };
    Object.defineProperties(window, { localStorage: { get }, sessionStorage: { get } });
  });
}

async function snapshot(player: Player) {
  await player.ready();
  return { run: await player.call('run'), digest: await player.digest(), branches: await player.call('branches') };
}

/** Makes the first move of a task about Ana's payment. */
async function pay(player: Player) {
  await player.handle('Pay $30').press('Enter');
  await player.finishRun();
}

test.describe('a sandbox', () => {
  test('keeps its settings, run and branches until its link is opened again', { tag: '@core' }, async ({ page, player, context }) => {
    await player.openSandbox('raft', '?seed=7');
    const initial = await snapshot(player);
    await player.setKnob('Servers', '3');
    await page.getByRole('switch').first().click();
    await player.speed.selectOption({ label: '×0.5' });
    await player.call('step', 60);
    await player.call('seek', { event: 20 });
    await player.act({ crash: 'S2' });
    await player.call('step', 30);
    await player.call('seek', { event: 35 });
    const changed = await snapshot(player);

    const other = await context.newPage();
    await other.goto(page.url());
    await expect(other.getByRole('banner'), 'another tab has its own run').toContainText('5 servers');
    await other.close();

    for (let count = 0; count < 2; count++) {
      await page.reload();
      expect(await snapshot(player)).toEqual(changed);
    }
    await expect(page.getByRole('banner')).toContainText('3 servers');
    await expect(player.speed).toHaveValue('0.5');
    await page.goto('glossary/');
    await page.goBack();
    expect(await snapshot(player)).toEqual(changed);

    await page.goto(page.url());
    expect(await snapshot(player)).toEqual(initial);
  });

  test('keeps its scenario, changes to a shared run, and a reset', async ({ page, player }) => {
    await player.openSandbox('raft');
    const initial = await snapshot(player);
    await player.call('step', 30);
    await page.goto(await player.call<string>('export', 'link'));
    await player.ready();
    await player.act({ script: 'pause S3' });
    const changed = await snapshot(player);
    await page.reload();
    expect(await snapshot(player)).toEqual(changed);

    // Otherwise, the new run would start playing.
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await player.button('Reset').click();
    await expect(player.button('Undo')).toBeEnabled();
    await page.reload();
    expect(await snapshot(player)).toEqual(initial);
  });

  test('keeps a long run, and the settings of one that no longer replays', async ({ page, player }) => {
    await player.openSandbox('raft', '?seed=7');
    await player.call('step', 12_000);
    const long = await snapshot(player);
    await page.reload();
    expect(await snapshot(player)).toEqual(long);

    await player.call('load', { protocol: 'raft', nodes: 3, seed: 9 });
    await player.call('step', 20);
    await page.addInitScript(() => {
      const key = `faultline.visit:${location.pathname}`;
      sessionStorage.setItem(key, sessionStorage.getItem(key)!.replace('"digest":"', '"digest":"0'));
    });
    await page.reload();
    await expect(player.notice('couldn’t be restored')).toBeVisible();
    expect((await snapshot(player)).run).toMatchObject({ length: 0, scenario: { nodes: 3, seed: 9 } });
  });

  test('restarts with its run, wherever the trap or panic happens', async ({ page, player }) => {
    await blockStorage(page);
    await player.openSandbox('raft');
    await player.call('step', 40);
    await player.act({ crash: 'S2' });
    const before = await snapshot(player);
    const faults = {
      'a rejected promise': () => Promise.resolve().then(trap),
      'an import whose exceptions the app catches': () => (failOnce(window, 'requestAnimationFrame', trap), faultline.play()),
      'a call whose exceptions the caller catches': () => {
        try {
          failOnce(window, 'Error', trap);
          faultline.detail('nobody');
        } catch {
          // The trap never reaches the window.
        }
      },
      'a panic': () => {
        failOnce(document, 'createElement', () => JSON.parse(''));
        document.querySelector<HTMLElement>('[aria-label=More]')!.click();
      },
    };
    for (const [name, fault] of Object.entries(faults)) {
      await crash(page, fault);
      expect(await snapshot(player), name).toEqual(before);
      // Once the learner carries on, the next trap is a new one.
      await page.keyboard.press('Shift');
      await expect(notice(page)).toHaveCount(0);
    }
  });
});

test('a lesson restarts on its step, then opens it fresh, then gives up', async ({ page, player }) => {
  const { steps } = await player.fetchLesson('idempotency-keys');
  const [, question, task] = steps;
  await player.openLesson('idempotency-keys', '?step=2');
  await player.answerCorrectly(question);
  await player.openLesson('idempotency-keys', '?step=3');
  const start = await player.digest();
  await pay(player);
  // The URL doesn't have to name the step.
  await page.evaluate(() => history.replaceState(null, '', location.pathname));
  const [status, digest] = [await player.status(), await player.digest()];

  await crash(page);
  await player.ready();
  expect([await player.status(), await player.digest()]).toEqual([status, digest]);
  await expectAccessible(page, 'the notice');

  // From here on, every start traps until the test lets it through.
  await page.addInitScript(() => {
    const remaining = Number(localStorage.getItem('traps'));
    localStorage.setItem('traps', String(remaining - 1));
    if (remaining > 0) failOnce(document, 'createElementNS', trap);
  });
  const crashRepeatedly = async (count: number) => {
    await page.keyboard.press('Shift');
    await page.evaluate((count) => (localStorage.setItem('traps', String(count)), setTimeout(trap)), count);
  };
  await crashRepeatedly(1);
  await expect(notice(page)).toHaveText(/starts over/);
  await player.ready();
  await expect(player.lesson.getByRole('heading', { level: 1 })).toHaveText(task.title);
  expect([await player.status(), await player.digest()]).toEqual([status, start]);

  await crashRepeatedly(100);
  await expect(page.getByRole('alert')).toContainText('couldn’t start');
  expect(await page.evaluate(() => localStorage.getItem('traps')), 'two restarts').toBe('98');
  await page.evaluate(() => localStorage.removeItem('traps'));
  await page.getByRole('button', { name: 'Try again' }).click();
  await expect(player.lesson.getByRole('heading', { level: 1 })).toHaveText(task.title);
});

test('homework keeps its moves, and a solved choice stays solved', async ({ page, player }) => {
  await page.goto('homework/new/?from=idempotency-keys');
  await page.goto(await page.getByLabel('Link for students').inputValue());
  await page.getByLabel('Student ID').fill('Ana');
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'Solve Charge her twice' }).click();
  await player.ready();
  await pay(player);
  const digest = await player.digest();
  await crash(page);
  await player.ready();
  expect(await player.digest()).toBe(digest);

  const choices = (await player.fetchLesson('overload')).steps;
  const index = choices.findLastIndex((step) => step.dial?.buttons);
  await player.openLesson('overload', `?step=${index + 1}`);
  await player.playStep(choices[index]);
  await crash(page);
  await player.ready();
  expect(await player.status()).toMatchObject({ step: index + 1, phase: 'told' });
});

test('a quiz and a presentation restart on the same question', async ({ page, player }) => {
  const { quiz } = await player.fetchLesson('message-loss');
  const heading = player.lesson.getByRole('heading', { level: 1 });
  await player.openLesson('message-loss', '?step=end');
  await player.lesson.getByRole('button', { name: /^Check yourself/ }).click();
  await player.option(plainText(quiz[0].options.find((option) => option.right)!.text)).click();
  await crash(page);
  await expect(heading).toHaveText(/^Question 1 /);
  await expect(player.lesson.getByRole('button', { name: /, right$/ })).toBeVisible();

  const savedProgress = () => page.evaluate(() => localStorage.getItem('faultline.progress'));
  const progress = await savedProgress();
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Present').click();
  await expect(page.locator('.slide')).toBeVisible();
  while (!(await heading.innerText()).startsWith('Question 2 ')) await page.keyboard.press('Shift+ArrowRight');
  await crash(page);
  await expect(page.locator('.slide h1')).toHaveText(/^Question 2 /);
  expect(await savedProgress()).toBe(progress);
});

test('drafts survive a restart even if storage is blocked', { tag: '@core' }, async ({ page }) => {
  await blockStorage(page);
  for (const [path, name] of [['author/', 'Lesson source'], ['homework/new/', 'Title'], ['lab/echo/', 'Your code']]) {
    await page.goto(path);
    const editor = page.getByRole('textbox', { name, exact: true });
    if (name !== 'Title') await expect(editor).toContainText(/\w/);
    await editor.press('ControlOrMeta+a');
    await page.keyboard.insertText('// unfinished');
    await crash(page);
    if (name === 'Title') await expect(editor).toHaveValue('// unfinished');
    else await expect(editor).toHaveText('// unfinished');
    // The editors warn about leaving unsaved text, which must not hold up a restart.
    page.removeAllListeners('dialog');
    page.once('dialog', (dialog) => dialog.accept());
    await page.goto('about:blank');
    page.removeAllListeners('dialog');
    page.on('dialog', () => expect(false, 'a dialog during a restart').toBe(true));
  }
});

test('embeds, handouts and SCORM packages restart with their answers', async ({ page, baseURL }, info) => {
  const expectRestart = async (frame: Frame) => {
    await lessonStatus(frame);
    await frame.locator('.answer').first().click();
    await turnPage(frame);
    const status = await lessonStatus(frame);
    await crash(frame);
    expect(await lessonStatus(frame)).toEqual(status);
  };
  await page.goto('lesson/message-loss/');
  await writeFile(info.outputPath('handout.html'), await createHandout(page, 'html', ['message-loss']));
  const [lms, course] = [new StrictLms(await createHandout(page, 'scorm-1.2', ['message-loss']), '1.2'), await CourseServer.open()];

  // This frame has no storage.
  await course.show(page, `<iframe sandbox="allow-scripts" src="${baseURL}embed/message-loss/" width="900" height="560"></iframe>`);
  await expectRestart(page.frames()[1]);
  await page.goto(pathToFileURL(info.outputPath('handout.html')).href);
  await expectRestart(page.mainFrame());
  await expectRestart((await lms.launch(page)).lesson);
  [lms, course].forEach((server) => server.close());
});

test('reloading a sandbox keeps the name and the plan of every branch', async ({ page, player }) => {
  const allBranches = async () => {
    const results: unknown[] = [await player.call('branches')];
    for (const branch of [0, 1, 2, 3]) {
      await player.call('switchTo', branch);
      await player.call('seek', { end: true });
      results.push(await player.call('run'), await player.digest());
    }
    return results;
  };
  await player.openSandbox('raft');
  await player.perform('plan at 900s crash S2');
  await player.call('step', 100);
  await player.call('seek', { event: 40 });
  await player.act({ crash: 'S1' });
  await player.call('step', 100);
  await player.call('seek', { event: 0 });
  await player.perform('plan at 50ms crash S3');
  await player.call('step', 100);
  await player.call('fork');

  const before = await allBranches();
  await page.reload();
  await player.ready();
  expect(await allBranches()).toEqual(before);
});
