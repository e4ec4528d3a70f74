// Lessons embedded in a third-party page: the copied snippet plays, resizes to fit and reports results.
import type { FrameLocator, Page } from '@playwright/test';
import { CourseServer, embeddingExamples, renderMdx } from '../pages/course';
import { expect, holdRequests, test as base } from '../pages/fixtures';
import { sampleLessons } from '../pages/lesson';

const test = base.extend<{ course: CourseServer }>({
  course: async ({}, use) => {
    const course = await CourseServer.open();
    await use(course);
    course.close();
  },
});

/** Host page script that records messages from the embed and calls its API. */
const HOST_SCRIPT = `<script>
  window.received = [];
  window.pending = new Map();
  addEventListener('message', (event) => {
    if (event.data.faultline === 'answer') pending.get(event.data.id)?.(event.data);
    else received.push(event.data);
  });
  let id = 0;
  window.callEmbed = (name, argument) => new Promise((resolve) => {
    pending.set(++id, resolve);
    frames[0].postMessage({ faultline: 'call', id, name, argument }, '*');
  });
</script>`;

type Host = { received: Record<string, unknown>[]; callEmbed(name: string, argument?: unknown): Promise<{ value?: unknown; error?: string }> };
const received = (page: Page) => page.evaluate(() => (window as unknown as Host).received);
const callEmbed = (page: Page, name: string, argument?: unknown) =>
  page.evaluate(([name, argument]) => (window as unknown as Host).callEmbed(name as string, argument), [name, argument] as const);

/** Answers the first question and skips to the outcome. */
async function answer(frame: FrameLocator) {
  await frame.locator('.answer').first().click();
  await frame.getByRole('button', { name: 'Skip ahead' }).click();
  await expect(frame.getByRole('button', { name: /, right$/ })).toBeVisible();
}

async function skipToSummary(frame: FrameLocator) {
  while (!(await frame.getByText('Lesson complete').isVisible())) await frame.locator('body').press('Shift+ArrowRight');
}

test('the Embed snippet fits any width and does not trap focus', async ({ context, page, player, course }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await player.openLesson('message-loss');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Embed').click();
  const sheet = page.getByRole('region', { name: 'Embed', exact: true });
  const preview = sheet.frameLocator('iframe');
  await expect(preview.getByRole('heading', { level: 1 })).toBeVisible();
  expect(await sheet.locator('iframe').boundingBox()).toMatchObject({ width: 700, height: 560 });
  await sheet.getByRole('button', { name: 'Diagram only' }).click();
  await expect(preview.getByRole('region', { name: 'Lesson', exact: true })).toHaveCount(0);
  await sheet.getByRole('button', { name: 'Full lesson', exact: true }).click();
  await sheet.getByText('Customize').click();
  await sheet.getByRole('combobox', { name: 'Theme' }).selectOption('Dark');
  await expect(preview.locator('html')).toHaveAttribute('data-theme', 'dark');
  await sheet.getByRole('button', { name: 'Copy', exact: true }).click();
  await expect(sheet.getByRole('button', { name: 'Copied', exact: true })).toBeVisible();
  const copied = await page.evaluate(() => navigator.clipboard.readText());

  const resizeScript = embeddingExamples('').find(({ text }) => text.includes("'resize'"))!.text;
  await course.show(page, `<a href="#">before</a><div id="column">${copied}</div><a href="#">after</a>${resizeScript}${HOST_SCRIPT}<div style="height: 2000px"></div>`);
  const frame = page.frameLocator('iframe');
  await expect(frame.locator('html')).toHaveAttribute('data-theme', 'dark');
  await answer(frame);
  for (const [width, height] of [[360, 664], [600, 560], [700, 560], [1200, 560]]) {
    await page.locator('#column').evaluate((column, width) => (column.style.width = `${width}px`), width);
    const measure = () => frame.locator('.lesson-page').evaluate((text) => ({
      width: innerWidth,
      height: innerHeight,
      below: Math.max(0, text.scrollHeight - text.clientHeight - 1),
      beside: document.documentElement.scrollWidth - innerWidth,
    }));
    await expect.poll(measure).toEqual({ width, height, below: 0, beside: 0 });
  }

  for (const part of ['.stage-field', '.lesson-page']) {
    await page.evaluate(() => scrollTo(0, 0));
    await frame.locator(part).hover();
    await page.mouse.wheel(0, 200);
    await expect.poll(() => page.evaluate(() => scrollY), { message: `the wheel over ${part} scrolls the host page` }).toBeGreaterThan(0);
  }

  await page.getByRole('link', { name: 'before' }).focus();
  let tabStops = 0;
  while (!(await page.getByRole('link', { name: 'after' }).evaluate((link) => link === document.activeElement))) {
    await page.keyboard.press('Tab');
    tabStops += Number(await page.locator('iframe').evaluate((frame) => frame === document.activeElement));
    expect(tabStops, 'focus leaves the frame').toBeLessThan(60);
  }
  expect(tabStops, 'focus enters the frame').toBeGreaterThan(2);
});

test('an embed counts its steps, goes back, and only ever asks for the snippet’s height', async ({ page, course, baseURL }) => {
  await course.show(page, `${HOST_SCRIPT}<iframe src="${baseURL}embed/message-loss/?hide=share" width="700" height="560"></iframe>`);
  const frame = page.frameLocator('iframe');
  const [counter, back] = [frame.getByRole('progressbar'), frame.getByRole('button', { name: 'Back', exact: true })];
  await expect(counter).toHaveText(/^Step 1 of \d+$/);
  await expect(back).toBeDisabled();
  await answer(frame);
  await skipToSummary(frame);
  await expect(counter).toHaveText('Summary');
  await frame.getByRole('button', { name: 'Take the quiz' }).click();
  await expect(frame.locator('.quiz .answer').last()).toBeInViewport({ ratio: 1 });
  await back.click();
  await expect(counter).toHaveText(/^Step (\d+) of \1$/);
  await expect.poll(async () => (await received(page)).filter(({ name }) => name === 'resize').map(({ value }) => value)).toEqual([560]);
});

for (const slug of ['idempotency-keys', 'paxos', 'linearizability']) {
  test(`every step of ${slug} fits a course page’s column`, async ({ page, player }) => {
    await page.setViewportSize({ width: 700, height: 560 });
    await player.openEmbed(slug);
    const { steps } = await player.fetchLesson(slug);
    for (const [index, step] of steps.entries()) {
      const expectFit = () => expect.poll(() => player.textOverflow(), step.title).toBeLessThanOrEqual(1);
      await player.expectStep(index + 1, steps.length);
      await expectFit();
      await player.leaveIntro();
      await expectFit();
      const wayOn = (await player.playStep(step)) ? player.primaryButton : player.lessonButton('Skip');
      await expectFit();
      await expect(wayOn).toBeInViewport({ ratio: 1 });
      await wayOn.click();
    }
    await expect(player.lessonButton('Take the quiz')).toBeInViewport({ ratio: 1 });
  });
}

test('Page Down turns an embed’s card before its step', async ({ page, player }) => {
  await page.setViewportSize({ width: 700, height: 560 });
  await player.openEmbed('quorums', '?step=7');
  await expect(player.lessonButton('Try it')).toBeVisible();
  await page.keyboard.press('PageDown');
  await expect(player.lesson.locator('.controls')).toBeInViewport({ ratio: 1 });
});

test('every example in the embedding guide works unmodified', async ({ page, course, baseURL }) => {
  const blocks = embeddingExamples(baseURL!);
  const html = blocks.filter(({ language }) => language === 'html').map(({ text }) => text);
  const mdx = await Promise.all(blocks.filter(({ language }) => language === 'mdx').map(({ text }) => renderMdx(text)));
  await course.show(page, [...html, ...mdx].join('\n'));
  const frames = page.locator('iframe');
  await expect(frames).toHaveCount(4);
  for (const frame of await frames.all()) {
    await frame.scrollIntoViewIfNeeded();
    await expect(frame.contentFrame().locator('.picture .node').first()).toBeVisible();
  }
  const first = frames.first().contentFrame();
  await page.getByRole('button', { name: 'Dark' }).click();
  await expect(first.locator('html')).toHaveAttribute('data-theme', 'dark');
  await answer(first);
  await skipToSummary(first);
  await expect(page.locator('#result')).toHaveText(/^Score: \d+%$/);

  const links = blocks.filter(({ language }) => language === 'md').map(({ text }) => /https?:\S+/.exec(text)![0]);
  expect(links).toHaveLength(1);
  await page.goto(links[0]);
  await expect(page.locator('.picture .node').first()).toBeVisible();
});

test('calls and answers made before the API loads are not lost', async ({ page, course, baseURL }) => {
  const release = await holdRequests(page, /\/api-[0-9a-f]+\.wasm$/);
  await course.show(page, `${HOST_SCRIPT}<iframe src="${baseURL}embed/message-loss/" width="900" height="560"></iframe>`);
  await answer(page.frameLocator('iframe'));
  const pending = await page.evaluateHandle(() => ({ lesson: (window as unknown as Host).callEmbed('lesson') }));
  release();
  await expect.poll(async () => (await received(page)).filter(({ name }) => name === 'answer')).toHaveLength(1);
  expect(await pending.evaluate(({ lesson }) => lesson)).toMatchObject({ value: { slug: 'message-loss' } });
});

test('a sandboxed embed plays without storage and sends xAPI statements', { tag: '@core' }, async ({ page, course, baseURL }) => {
  const launch = new URLSearchParams({
    endpoint: `${course.url}xapi/`,
    auth: 'bGVhcm5lcjpzZWNyZXQ=',
    actor: JSON.stringify({ name: ['Ada'], mbox: ['mailto:ada@example.org'] }),
    registration: '760e3480-ba55-4991-94b0-01820dbd23a2',
    hide: 'share,hints',
  });
  await course.show(page, `<iframe sandbox="allow-scripts" src="${baseURL}embed/message-loss/?${launch}" width="900" height="560"></iframe>`);
  const frame = page.frameLocator('iframe');
  await answer(frame);
  await expect.poll(() => course.statements).toHaveLength(1);
  expect(course.statements[0]).toMatchObject({
    authorization: 'Basic bGVhcm5lcjpzZWNyZXQ=',
    actor: { name: 'Ada', mbox: 'mailto:ada@example.org' },
    verb: { id: 'http://adlnet.gov/expapi/verbs/answered' },
    result: { success: expect.any(Boolean) },
    context: { registration: '760e3480-ba55-4991-94b0-01820dbd23a2' },
  });
  await skipToSummary(frame);
  await expect.poll(() => course.statements.at(-1)).toMatchObject({
    verb: { id: 'http://adlnet.gov/expapi/verbs/completed' },
    object: { id: `${baseURL}embed/message-loss/` },
    result: { completion: true, score: { scaled: expect.any(Number) } },
  });
  await expect(frame.locator('.app a:not([href^="https://"])'), 'only the reading list has links').toHaveCount(0);
});

test('every kind of stage-only embed and the sandbox embed can play', async ({ page, course, baseURL }) => {
  const slugs = sampleLessons();
  expect(slugs.length).toBeGreaterThan(5);
  await course.show(page, `<iframe title="An embed" width="700" height="440"></iframe>${HOST_SCRIPT}`);
  for (const embed of [...slugs.map((slug) => `${slug}/?show=stage`), 'free/raft/']) {
    await page.evaluate((url) => {
      (window as unknown as Host).received.length = 0;
      document.querySelector('iframe')!.src = url;
    }, `${baseURL}embed/${embed}`);
    await expect.poll(async () => (await received(page)).map((message) => message.name), { message: embed }).toContain('ready');
    await callEmbed(page, 'play');
    const events = async () => (await received(page)).filter((message) => message.name === 'event' && (message.value as { event: number }).event > 0);
    await expect.poll(async () => (await events()).length, { message: embed }).toBeGreaterThan(0);
  }
});

test('Play cycles through the runs of a step in a stage-only embed', async ({ page, player }) => {
  // A prediction, a task and a dial, each with a follow-up run. The runs must differ in their events,
  // which is all that a digest covers.
  for (const [slug, kind] of [['queueing', 'prediction'], ['message-loss', 'task'], ['eight-fallacies', 'dial']] as const) {
    const { steps } = await player.fetchLesson(slug);
    const index = steps.findIndex((step) => step[kind] && step.again?.length);
    const runCount = (steps[index].dial?.values.length ?? 1) + steps[index].again!.length;
    await player.openEmbed(slug, `?show=stage&step=${index + 1}`);
    const digests: string[] = [];
    for (let run = 0; run <= runCount; run++) {
      await player.press('Play');
      await player.finishRun();
      await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
      digests.push(await player.digest());
    }
    expect(new Set(digests).size, kind).toBe(runCount);
    expect(digests.at(-1), 'the first run follows the last').toBe(digests[0]);
  }
});

test('the host page controls the embed via postMessage and gets every resize format', { tag: '@core' }, async ({ page, course, baseURL }) => {
  await course.show(page, `${HOST_SCRIPT}<iframe src="${baseURL}embed/message-loss/?show=stage" width="900" height="520"></iframe>`);
  await expect.poll(async () => (await received(page)).map((message) => message.name)).toContain('ready');
  await expect.poll(async () => (await received(page)).some((message) => message.name === 'resize' && Number(message.value) > 100)).toBe(true);
  expect(await received(page)).toContainEqual({ context: 'iframe.resize', height: expect.any(Number) });
  expect(await received(page)).toContainEqual({ subject: 'lti.frameResize', height: expect.any(Number) });
  expect(await received(page)).toContainEqual({ context: 'h5p', action: 'hello' });
  // H5P's resizer replies to every hello, so the embed must reply only once to avoid a loop.
  for (const _ of [1, 2]) await page.evaluate(() => frames[0].postMessage({ context: 'h5p', action: 'hello' }, '*'));
  const h5p = async (action: string) => (await received(page)).filter((message) => message.context === 'h5p' && message.action === action);
  await expect.poll(async () => (await h5p('resize')).length).toBe(2);
  expect(await h5p('hello')).toHaveLength(2);

  const start = await callEmbed(page, 'digest');
  expect(start.value).toMatch(/^[0-9a-f]{16}$/);
  expect(await callEmbed(page, 'step', 3)).toMatchObject({ value: { event: 3 } });
  expect((await callEmbed(page, 'digest')).value).not.toBe(start.value);
  expect((await callEmbed(page, 'act', { script: 'run until quiet' })).value).toMatchObject({ event: expect.any(Number) });
  expect(await callEmbed(page, 'act', { crash: 'Z' })).toMatchObject({ error: expect.stringContaining('unknown node Z') });
  expect(await callEmbed(page, 'explode')).toMatchObject({ error: expect.stringContaining('explode') });
  expect(await callEmbed(page, 'theme', 'pink')).toMatchObject({ error: expect.stringContaining('theme expects') });

  const frame = page.frameLocator('iframe');
  const stage = frame.getByRole('region', { name: 'Stage', exact: true });
  await stage.getByRole('button', { name: /^Ana\b/ }).focus();
  await page.keyboard.press('Home');
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowRight');
  const timeline = frame.getByRole('slider', { name: 'Timeline', exact: true });
  await expect(timeline).toHaveAttribute('aria-valuetext', /^event 2 of /);
  await page.keyboard.press('Home');
  await expect(timeline).toHaveAttribute('aria-valuetext', /^event 0 of /);
  await stage.getByRole('button', { name: /from Ana to Bo$/ }).press('Enter');
  await expect(stage.getByRole('note', { name: 'This run plays by itself' })).toBeVisible();
});

test('the embed links to the full lesson', async ({ context, page, player }) => {
  await player.openEmbed('message-loss');
  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'Open in Faultline' }).click();
  await expect(await opened).toHaveURL(/\/lesson\/message-loss\/$/);
});
