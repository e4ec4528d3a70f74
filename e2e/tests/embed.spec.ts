// Lessons in somebody else's page, on another site: what is copied plays there, fits, and tells what came of it.
import type { FrameLocator, Page } from '@playwright/test';
import { Course, examples, rendered } from '../pages/course';
import { expect, holdBack, test as base } from '../pages/journey';

const test = base.extend<{ course: Course }>({
  course: async ({}, use) => {
    const course = await Course.open();
    await use(course);
    course.close();
  },
});

/** Puts down what the frames of a page say, and asks them. */
const LISTENER = `<script>
  window.told = [];
  window.waiting = new Map();
  addEventListener('message', (event) => {
    if (event.data.faultline === 'answer') waiting.get(event.data.id)?.(event.data);
    else told.push(event.data);
  });
  let id = 0;
  window.ask = (name, argument) => new Promise((resolve) => {
    waiting.set(++id, resolve);
    frames[0].postMessage({ faultline: 'call', id, name, argument }, '*');
  });
</script>`;

type Host = { told: Record<string, unknown>[]; ask(name: string, argument?: unknown): Promise<{ value?: unknown; error?: string }> };
const told = (page: Page) => page.evaluate(() => (window as unknown as Host).told);
const ask = (page: Page, name: string, argument?: unknown) =>
  page.evaluate(([name, argument]) => (window as unknown as Host).ask(name as string, argument), [name, argument] as const);

/** Answers the first question and sees what comes of it. */
async function answer(frame: FrameLocator) {
  await frame.locator('.answer').first().click();
  await frame.getByRole('button', { name: 'Skip ahead' }).click();
  await expect(frame.getByRole('button', { name: /, right$/ })).toBeVisible();
}

test('what the Embed sheet copies plays in a course page of any width, and Tab leads through it', async ({ context, page, player, course }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await player.openLesson('lost-message');
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await player.menuItem('Embed').click();
  const sheet = page.getByRole('region', { name: 'Embed', exact: true });
  const preview = sheet.frameLocator('iframe');
  await expect(preview.getByRole('heading', { level: 1 })).toBeVisible();
  await sheet.getByRole('button', { name: 'The picture alone' }).click();
  await expect(preview.getByRole('region', { name: 'Lesson', exact: true })).toHaveCount(0);
  await sheet.getByRole('button', { name: 'The lesson', exact: true }).click();
  await sheet.getByText('Change it').click();
  await sheet.getByRole('combobox', { name: 'Theme' }).selectOption('dark');
  await expect(preview.locator('html')).toHaveAttribute('data-theme', 'dark');
  await sheet.getByRole('button', { name: 'Copy', exact: true }).click();
  await expect(sheet.getByRole('button', { name: 'Copied', exact: true })).toBeVisible();
  const copied = await page.evaluate(() => navigator.clipboard.readText());

  const fit = examples('').find(({ text }) => text.includes("'resize'"))!.text;
  await course.show(page, `<a href="#">before</a><div id="column">${copied}</div><a href="#">after</a>${fit}${LISTENER}<div style="height: 2000px"></div>`);
  const frame = page.frameLocator('iframe');
  await expect(frame.locator('html')).toHaveAttribute('data-theme', 'dark');
  await answer(frame);
  const heights: number[][] = [[], [], []];
  const height = async () => (await page.locator('iframe').boundingBox())!.height;
  for (const round of [0, 1]) {
    for (const [place, width] of [320, 700, 1200].entries()) {
      await page.locator('#column').evaluate((column, width) => (column.style.width = `${width}px`), width);
      const room = () => frame.locator('.lesson-page').evaluate((text) => ({
        width: innerWidth,
        below: Math.max(0, text.scrollHeight - text.clientHeight - 1),
        beside: document.documentElement.scrollWidth - innerWidth,
      }));
      await expect.poll(room, { message: `${width} px, round ${round}` }).toEqual({ width, below: 0, beside: 0 });
      // The frame is told its height a moment after it has its width.
      let before = -1;
      await expect.poll(async () => before === (before = await height()), { intervals: [300] }).toBe(true);
      heights[place].push(before);
    }
  }
  for (const [first, second] of heights) expect(second, 'a height does not grow with time').toBe(first);

  for (const part of ['.stage-field', '.lesson-page']) {
    await page.evaluate(() => scrollTo(0, 0));
    await frame.locator(part).hover();
    await page.mouse.wheel(0, 200);
    await expect.poll(() => page.evaluate(() => scrollY), { message: `the wheel over ${part} moves the page` }).toBeGreaterThan(0);
  }

  await page.getByRole('link', { name: 'before' }).focus();
  let within = 0;
  while (!(await page.getByRole('link', { name: 'after' }).evaluate((link) => link === document.activeElement))) {
    await page.keyboard.press('Tab');
    within += Number(await page.locator('iframe').evaluate((frame) => frame === document.activeElement));
    expect(within, 'the frame lets the focus go').toBeLessThan(60);
  }
  expect(within, 'the frame can be reached').toBeGreaterThan(2);
});

test('every example of the guide works as it stands', async ({ page, course, baseURL }) => {
  const all = examples(baseURL!);
  const html = all.filter(({ language }) => language === 'html').map(({ text }) => text);
  const mdx = all.filter(({ language }) => language === 'mdx').map(({ text }) => rendered(text));
  await course.show(page, [...html, ...mdx].join('\n'));
  const frames = page.locator('iframe');
  await expect(frames).toHaveCount(3);
  for (const frame of await frames.all()) {
    await frame.scrollIntoViewIfNeeded();
    await expect(frame.contentFrame().locator('.nodes .handle').first()).toBeVisible();
  }
  const first = frames.first().contentFrame();
  await page.getByRole('button', { name: 'Dark' }).click();
  await expect(first.locator('html')).toHaveAttribute('data-theme', 'dark');
  await answer(first);
  while (!(await first.getByText('If you want more').isVisible())) await first.locator('body').press('Shift+ArrowRight');
  await expect(page.locator('#result')).toHaveText(/^Done: \d+ %$/);

  const links = all.filter(({ language }) => language === 'md').map(({ text }) => /https?:\S+/.exec(text)![0]);
  expect(links).toHaveLength(1);
  await page.goto(links[0]);
  await expect(page.locator('.nodes .handle').first()).toBeVisible();
});

test('what is asked and answered before the calls have come is not lost', async ({ page, course, baseURL }) => {
  const arrive = await holdBack(page, /\/api-[0-9a-f]+\.wasm$/);
  await course.show(page, `${LISTENER}<iframe src="${baseURL}embed/lost-message/" width="900" height="560"></iframe>`);
  await answer(page.frameLocator('iframe'));
  const asked = await page.evaluateHandle(() => ({ lesson: (window as unknown as Host).ask('lesson') }));
  arrive();
  await expect.poll(async () => (await told(page)).filter(({ name }) => name === 'answer')).toHaveLength(1);
  expect(await asked.evaluate(({ lesson }) => lesson)).toMatchObject({ value: { slug: 'lost-message' } });
});

test('a locked-in lesson plays without a storage, and tells a learning record store', async ({ page, course, baseURL }) => {
  const launch = new URLSearchParams({
    endpoint: `${course.address}xapi/`,
    auth: 'bGVhcm5lcjpzZWNyZXQ=',
    actor: JSON.stringify({ name: ['Ada'], mbox: ['mailto:ada@example.org'] }),
    registration: '760e3480-ba55-4991-94b0-01820dbd23a2',
    hide: 'share,hints',
  });
  await course.show(page, `<iframe sandbox="allow-scripts" src="${baseURL}embed/lost-message/?${launch}" width="900" height="560"></iframe>`);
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
  while (!(await frame.getByText('If you want more').isVisible())) await frame.locator('body').press('Shift+ArrowRight');
  await expect.poll(() => course.statements.at(-1)).toMatchObject({
    verb: { id: 'http://adlnet.gov/expapi/verbs/completed' },
    object: { id: `${baseURL}embed/lost-message/` },
    result: { completion: true, score: { scaled: expect.any(Number) } },
  });
  await expect(frame.getByRole('link')).toHaveCount(0);
});

test('the picture of each lesson plays its story, and free play a protocol', async ({ page, course, baseURL }) => {
  const pages: string[] = await (await page.request.get(baseURL!)).text().then((home) => [...home.matchAll(/href="lesson\/([\w-]+)\/"/g)].map(([, slug]) => slug));
  expect(pages.length).toBeGreaterThan(10);
  await course.show(page, `<iframe title="An embed" width="700" height="440"></iframe>${LISTENER}`);
  for (const embed of [...pages.map((slug) => `${slug}/?show=stage`), 'free/raft/']) {
    await page.evaluate((address) => {
      (window as unknown as Host).told.length = 0;
      document.querySelector('iframe')!.src = address;
    }, `${baseURL}embed/${embed}`);
    await expect.poll(async () => (await told(page)).map((each) => each.name), { message: embed }).toContain('ready');
    // What is to be put into an order is there to be moved, and has no Play.
    const lesson = await page.request.get(`${baseURL}lesson/${embed.split('/')[0]}/lesson.json`);
    const [first] = lesson.ok() ? (await lesson.json()).steps : [{}];
    if (first.order) continue;
    await ask(page, 'play');
    const happened = async () => (await told(page)).filter((each) => each.name === 'event' && (each.value as { event: number }).event > 0);
    await expect.poll(async () => (await happened()).length, { message: embed }).toBeGreaterThan(0);
  }
});

test('a page talks to its embed by postMessage, in every dialect', async ({ page, course, baseURL }) => {
  await course.show(page, `${LISTENER}<iframe src="${baseURL}embed/lost-message/?show=stage" width="900" height="520"></iframe>`);
  await expect.poll(async () => (await told(page)).map((each) => each.name)).toContain('ready');
  await expect.poll(async () => (await told(page)).some((each) => each.name === 'resize' && Number(each.value) > 100)).toBe(true);
  expect(await told(page)).toContainEqual({ context: 'iframe.resize', height: expect.any(Number) });
  expect(await told(page)).toContainEqual({ subject: 'lti.frameResize', height: expect.any(Number) });
  expect(await told(page)).toContainEqual({ context: 'h5p', action: 'hello' });
  // H5P's resizer greets whoever greets it, and is answered once.
  for (const _ of [1, 2]) await page.evaluate(() => frames[0].postMessage({ context: 'h5p', action: 'hello' }, '*'));
  const h5p = async (action: string) => (await told(page)).filter((each) => each.context === 'h5p' && each.action === action);
  await expect.poll(async () => (await h5p('resize')).length).toBe(2);
  expect(await h5p('hello')).toHaveLength(2);

  const start = await ask(page, 'digest');
  expect(start.value).toMatch(/^[0-9a-f]{16}$/);
  expect(await ask(page, 'step', 3)).toMatchObject({ value: { event: 3 } });
  expect((await ask(page, 'digest')).value).not.toBe(start.value);
  expect((await ask(page, 'act', { script: 'run until quiet' })).value).toMatchObject({ event: expect.any(Number) });
  expect(await ask(page, 'act', { crash: 'Z' })).toMatchObject({ error: expect.stringContaining('there is no node Z') });
  expect(await ask(page, 'explode')).toMatchObject({ error: expect.stringContaining('explode') });
  expect(await ask(page, 'theme', 'pink')).toMatchObject({ error: expect.stringContaining('theme takes') });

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
  await expect(frame.getByRole('menu')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(frame.getByRole('menu')).toBeHidden();
});

test('the embed leads on to the whole lesson', async ({ context, page, player }) => {
  await player.openEmbed('lost-message');
  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'Open in Faultline' }).click();
  await expect(await opened).toHaveURL(/\/lesson\/lost-message\/$/);
});
