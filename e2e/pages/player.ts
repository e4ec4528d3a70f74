// The main page object. It wraps the accessible names of the public contract, so that tests refer to nodes,
// messages and buttons without depending on the DOM structure.
import { type Locator, type Page, expect } from '@playwright/test';
import type { ActResult, LessonStatus, View } from './api';
import { type Lesson, type Step, survivor } from './lesson';

export type TransportButton =
  | 'Play' | 'Pause' | 'One event forward' | 'One event back' | 'To the start' | 'To the end';

/** The views of the side panel, each with the name of the tab that it's in. */
const TABS = {
  Figure: 'Figure', Charts: /^(Figure|Charts)$/, Diagram: 'Sequence', Events: 'Sequence', Compare: 'Sequence', State: 'State',
  Rules: 'Rules', Properties: 'Checks', 'Model checker': 'Checks', Settings: 'Settings', Sequence: 'Sequence', Checks: 'Checks',
};

export type Tab = keyof typeof TABS;

export class Player {
  readonly stage: Locator;
  /** The outcome banner on the stage. */
  readonly outcome: Locator;
  readonly spacetime: Locator;
  readonly inspector: Locator;
  readonly lesson: Locator;
  readonly timeline: Locator;
  readonly speed: Locator;
  readonly branches: Locator;
  /** The polite live region that announces every event. */
  readonly liveRegion: Locator;

  constructor(readonly page: Page) {
    this.stage = page.getByRole('region', { name: 'Stage', exact: true });
    this.outcome = this.stage.getByRole('status', { name: 'Outcome', exact: true });
    this.spacetime = page.getByRole('region', { name: 'Space-time diagram', exact: true });
    this.inspector = page.getByRole('region', { name: 'Inspector', exact: true });
    this.lesson = page.getByRole('region', { name: 'Lesson', exact: true });
    this.timeline = page.getByRole('slider', { name: 'Timeline', exact: true });
    this.speed = page.getByRole('combobox', { name: 'Speed', exact: true });
    this.branches = page.getByRole('list', { name: 'Branches', exact: true });
    this.liveRegion = page.locator('[aria-live="polite"]');
  }

  async openHome(query = '') {
    await this.page.goto(query);
    await this.page.waitForFunction(() => document.querySelector('.home') && !document.querySelector('#first, .animating'));
  }

  async fetchLesson(slug: string): Promise<Lesson> {
    return (await this.page.request.get(`lesson/${slug}/lesson.json`)).json();
  }

  async openLesson(slug: string, query = '') {
    await this.page.goto(`lesson/${slug}/${query}`);
    await this.ready();
    await expect.poll(() => this.call<LessonStatus | null>('lesson')).not.toBeNull();
  }

  /** Opens a lesson at the blanks of its design step, and returns that step. */
  async openDesign(slug: string): Promise<Step> {
    const { steps } = await this.fetchLesson(slug);
    const index = steps.findIndex((step) => step.design);
    await this.openLesson(slug, `?step=${index + 1}`);
    await this.leaveIntro();
    return steps[index];
  }

  /** Fills in each blank of a design step with a choice, which is given by its words or its index. */
  async fillBlanks(choices: (RegExp | number)[]) {
    for (const [blank, choice] of choices.entries()) {
      await this.page.locator(`#blank-${blank}`).click();
      const items = this.lesson.getByRole('menuitemradio');
      await (typeof choice === 'number' ? items.nth(choice) : items.filter({ hasText: choice })).click();
    }
  }

  /** Opens a lesson and then its Details. */
  async openWorkbench(slug: string, query = '') {
    await this.openLesson(slug, query);
    await this.button('Details').click();
    await expect(this.button('Back to the step')).toBeVisible();
  }

  /** Opens a sandbox paused, at event 0 unless `query` has an `at` parameter or a shared run. */
  async openSandbox(protocol: string, query = '') {
    const paused = /[?&]at=|#/.test(query) ? query : `${query}${query ? '&' : '?'}at=0`;
    await this.page.goto(`sandbox/${protocol}/?workbench=1${paused.replace(/^\?/, '&')}`);
    await this.ready();
  }

  async openEmbed(slug: string, query = '') {
    await this.page.goto(`embed/${slug}/${query}`);
    await this.ready();
  }

  /**
   * Waits until the app has loaded a run and replaced the prerendered page. The stage may still be hidden.
   */
  async ready() {
    await this.page.waitForFunction(() => {
      const api = (window as unknown as { faultline?: { view(): { nodes: unknown[] } } }).faultline;
      const isLoaded = 'loaded' in document.documentElement.dataset;
      return isLoaded && api !== undefined && api.view().nodes.length > 0 && !document.querySelector('#first, .animating');
    });
  }

  button(name: string | RegExp): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  /** The sandbox's sentence about the latest decision. */
  get caption(): Locator {
    return this.page.getByRole('region', { name: 'Caption', exact: true });
  }

  /** Unfolds the list of branches beside the timeline, and returns it. */
  async showBranches(): Promise<Locator> {
    if (!(await this.branches.isVisible())) await this.button(/^\d+ branch(es)?$/).click();
    return this.branches;
  }

  /** Enters a value for a knob in Settings, wherever it's folded away. */
  async setKnob(label: string, value: string) {
    const field = (await this.inspect('Settings')).getByLabel(label, { exact: true });
    await field.evaluate((field) => field.closest('details')?.setAttribute('open', ''));
    await field.fill(value);
    await field.press('Enter');
  }

  /** Returns the notice above the stage that contains `text`. */
  notice(text: string | RegExp): Locator {
    return this.page.locator('.notice').filter({ hasText: text });
  }

  menuItem(item: string): Locator {
    return this.page.getByRole('menu').getByRole('menuitem', { name: item, exact: true });
  }

  /** Returns the button with the given name in the lesson pane. */
  lessonButton(name: string): Locator {
    return this.lesson.getByRole('button', { name, exact: true });
  }

  /** Returns an answer to the current question. Ignores the suffix that marks it as right or wrong. */
  option(text: string): Locator {
    return this.lesson.getByRole('button', { name: new RegExp(`^${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}(, |$)`) });
  }

  /** The lesson's primary button, regardless of its current label. */
  get primaryButton(): Locator {
    return this.page.locator('#go');
  }

  /** Turns to the choices or the task, if the step's introduction is on a card of its own. */
  async leaveIntro() {
    if ((await this.page.locator('html.compact').count()) === 0) return;
    await expect(this.page.locator('.lesson .lazy[aria-busy]')).toHaveCount(0);
    await this.page.evaluate(async () => {
      // The stage takes its room first, and the text is fitted to the rest.
      for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
      document.querySelector<HTMLElement>('.behind[data-card="intro"] #go')?.click();
    });
  }

  /** Returns the number of pixels by which the step's text has to scroll. */
  textOverflow(): Promise<number> {
    return this.lesson.locator('.lesson-page').evaluate((text) => text.scrollHeight - text.clientHeight);
  }

  /** Skips the remaining steps of the lesson. */
  async skipToEnd() {
    while ((await this.status()).phase !== 'end') await this.page.keyboard.press('Shift+ArrowRight');
    // The final page is loaded lazily.
    await expect(this.page.locator('.lesson-step-title')).toBeAttached();
  }

  /** Fast-forwards the run on the stage to its outcome or, in a task, to the next decision. */
  async finishRun() {
    await this.call('seek', { end: true });
    await this.page.evaluate(() => new Promise(requestAnimationFrame));
  }

  /** Fast-forwards the step's own run and the follow-up runs that belong to the `watch` phase. */
  async skipToOutcome() {
    while ((await this.status()).phase === 'watch') {
      await this.finishRun();
      // A follow-up run waits for the primary button. Check and click in one task, so that it can't be "Next".
      await this.page.evaluate(() => {
        const api = (window as unknown as { faultline: { lesson(): { phase: string } } }).faultline;
        if (api.lesson().phase === 'watch') document.getElementById('go')?.click();
      });
    }
  }

  /** Plays the follow-up runs that remain in a completed step, until the primary button leads on. */
  async playFollowUps() {
    while (!/^(Next|Finish|See the summary|Now fix it)$/.test((await this.primaryButton.textContent())!)) {
      await this.primaryButton.click();
      await this.finishRun();
    }
  }

  /** Returns the handle with a name such as "Crash S2" or "Pay $30". */
  handle(name: string | RegExp): Locator {
    return this.stage.getByRole('button', { name, exact: true });
  }

  /** Clicks the middle of `target` with the pointer, so that whatever is on top there gets the click. */
  async tap(target: Locator) {
    await expect(target).toBeVisible();
    const { x, y, width, height } = (await target.boundingBox())!;
    await this.page.mouse.click(x + width / 2, y + height / 2);
  }

  /** Asks for hints until one names the next move of a task, and returns that move in words. */
  async revealMove(): Promise<string> {
    await this.leaveIntro();
    const advice = this.lesson.getByText(/^Try this: /);
    while (!(await advice.isVisible())) {
      if (await this.lessonButton('Hint').isVisible()) await this.lessonButton('Hint').press('Enter');
      await this.page.evaluate(() => new Promise(requestAnimationFrame));
    }
    return (await advice.textContent())!.replace('Try this: ', '');
  }

  /** The handle or message that a hint circles. */
  get hinted(): Locator {
    return this.stage.locator('[role="button"]:has(.hint-ring), [role="slider"]:has(.hint-ring)').first();
  }

  /** Makes the next move on a shortest way to the task's goal, and fast-forwards it. */
  async followHint() {
    const move = await this.revealMove();
    const [, member, position] = move.match(/^Move (\w+): (\d+)$/) ?? [];
    const side = move.match(/^Cut off (.+)/)?.[1].split(', ');
    const ends = move.match(/^(?:Cut the wire between|Reconnect) (.+) and (.+)/)?.slice(1);
    // Hints use the name on a node's card, which follows its ID if the two differ.
    const card = (name: string) => this.stage.getByRole('button', { name: new RegExp(`^(\\w+, )?${name}(,|$)`) });
    if (member) {
      await this.node(member).press('Enter');
      await this.dropAt(Number(position));
    } else if (side) {
      // If there is only one way to split, the first press makes the move.
      const digest = await this.digest();
      await this.handle('Partition').press('Enter');
      if ((await this.digest()) === digest && (await this.lesson.getByText(move).isVisible())) {
        for (const name of side) await card(name).press('Enter');
        await this.handle('Partition').press('Enter');
      }
    } else if (ends) {
      const [from, to] = await Promise.all(ends.map(async (name) => (await card(name).getAttribute('aria-label'))!.split(',')[0]));
      await this.link(from, to).or(this.link(to, from)).first().press('Enter');
    } else {
      if ((await this.hinted.getAttribute('role')) === 'slider') {
        await this.hinted.press('Home');
        while (!move.endsWith(`: ${await this.hinted.getAttribute('aria-valuetext')}`)) await this.hinted.press('ArrowRight');
      }
      await this.hinted.press('Enter');
    }
    await this.finishRun();
  }

  /** Wins a task by following its hints. */
  async followHints() {
    while ((await this.status()).phase === 'do') await this.followHint();
  }

  /** Drops the member of a ring that has been picked up at a position. */
  async dropAt(position: number) {
    const label = await this.stage.getByRole('img', { name: /^A ring of/ }).getAttribute('aria-label');
    const angle = (2 * Math.PI * position) / Number(label!.match(/\d+/)![0]);
    const { x, y, width, height } = (await this.stage.locator('.inset').boundingBox())!;
    await this.page.mouse.click(x + width / 2 + 90 * Math.sin(angle), y + height / 2 - 90 * Math.cos(angle));
  }

  /** Answers the step's prediction correctly, if it has one, and skips to the outcome. */
  async answerCorrectly(step: Step) {
    await this.leaveIntro();
    const right = step.prediction?.options.findIndex((option) => option.right);
    if (right !== undefined) await this.lesson.locator('.asked .answer').nth(right).click();
    await this.skipToOutcome();
  }

  /**
   * Plays the current step: its prediction, choice, design, task and follow-up runs. Returns `false` if the step is
   * still open, because it needs a slider or an ordering.
   */
  async playStep(step: Step): Promise<boolean> {
    const phase = async () => (await this.status()).phase;
    await this.leaveIntro();
    // Dares are optional, so the way on is open from the start.
    if (step.playground) return this.primaryButton.isVisible();
    await this.answerCorrectly(step);
    if (step.dial?.buttons) {
      const fails = (label: string) => step.dial!.says?.some((feedback) => feedback.label === label);
      const options = step.dial.none ? [step.dial.none] : step.dial.values.map((value) => value.label).filter((label) => !fails(label));
      while (options.length > 0 && (await phase()) === 'turn') {
        await this.option(options.pop()!).click();
        await this.finishRun();
      }
      expect(await phase(), `an option completes "${step.title}"`).not.toBe('turn');
    }
    if (step.design && (await phase()) === 'turn') {
      await this.fillBlanks(survivor(step));
      await this.primaryButton.click();
      await this.lessonButton('Skip to the end').click();
      expect(await phase(), `a design completes "${step.title}"`).toBe('told');
    }
    if (step.task && (await phase()) === 'do') {
      if (await this.primaryButton.isVisible()) await this.primaryButton.click();
      await this.followHints();
      expect(await phase(), `the hints complete "${step.title}"`).toBe('told');
    }
    if ((await phase()) !== 'told') return false;
    await this.playFollowUps();
    return true;
  }

  /** Plays an open lesson from its first step to its summary page, skipping what `playStep` leaves open. */
  async playToEnd() {
    const { steps } = await this.fetchLesson((await this.status()).slug);
    for (const [index, step] of steps.entries()) {
      await this.expectStep(index + 1, steps.length);
      if (index > 0) await expect(this.lesson.getByRole('heading', { level: 1 })).toBeFocused();
      if (await this.playStep(step)) await this.primaryButton.click();
      else await this.lessonButton('Skip').click();
    }
    await expect(this.lesson.getByText('Lesson complete', { exact: true })).toBeVisible();
  }

  /** The summary's link to the next lesson. */
  get nextLessonLink(): Locator {
    return this.lesson.locator('.summary-head').getByRole('link');
  }

  /** Returns the node with an ID such as "S2". Its accessible name also includes its role and state. */
  node(id: string): Locator {
    return this.stage.getByRole('button', { name: new RegExp(`^${id}\\b`) });
  }

  /** Returns the in-flight messages of one kind between two nodes. */
  message(kind: string, from: string, to: string): Locator {
    return this.stage.getByRole('button', { name: new RegExp(`^${kind.replace(/[^\w ]/g, '\\$&')} from ${from} to ${to}(:|$)`) });
  }

  link(from: string, to: string): Locator {
    return this.stage.getByRole('button', { name: `link ${from} to ${to}`, exact: true });
  }

  /** Opens the menu of `target`, and selects an item at each level. */
  async choose(target: Locator, ...path: string[]) {
    await target.press('Shift+Enter');
    for (const item of path) await this.menuItem(item).click();
  }

  /** Selects an item at each level of More faults. */
  async chooseMore(...path: string[]) {
    await this.tool('More faults').click();
    for (const item of path) await this.menuItem(item).click();
  }

  /** The form for a client's request. */
  get form(): Locator {
    return this.page.getByRole('form', { name: 'Client request' });
  }

  /** Returns a button of the sandbox's toolbar. */
  tool(name: string): Locator {
    return this.page.getByRole('toolbar', { name: 'Faults' }).getByRole('button', { name, exact: true });
  }

  async press(button: TransportButton) {
    await this.page.getByRole('group', { name: 'Transport' }).getByRole('button', { name: button, exact: true }).click();
  }

  async inspect(tab: Tab): Promise<Locator> {
    await this.inspector.getByRole('tablist').first().getByRole('tab', { name: TABS[tab], exact: true }).click();
    if (TABS[tab] !== tab) await this.inspector.getByRole('tab', { name: tab, exact: true }).click();
    return this.inspector.getByRole('tabpanel').first();
  }

  view(): Promise<View> {
    return this.call<View>('view');
  }

  digest(): Promise<string> {
    return this.call<string>('digest');
  }

  status(): Promise<LessonStatus> {
    return this.call<LessonStatus>('lesson');
  }

  async goalMet(id: string): Promise<boolean> {
    return (await this.status()).goals.some((goal) => goal.id === id && goal.met);
  }

  act(argument: object): Promise<ActResult> {
    return this.call<ActResult>('act', argument);
  }

  /** Runs a script, with one `act` call per line. */
  async perform(script: string) {
    for (const line of script.split('\n').filter((line) => line.trim() !== '')) {
      await this.act({ script: line });
    }
  }

  /** Steps forward one event at a time until `predicate` holds, and returns that view. */
  async stepUntil(predicate: (view: View) => boolean, maxEvents = 400): Promise<View> {
    let view = await this.view();
    for (let i = 0; i < maxEvents; i++) {
      if (predicate(view)) return view;
      view = await this.call<View>('step', 1);
    }
    throw new Error(`condition not met within ${maxEvents} events`);
  }

  /** Asserts that the outcome banner is drawn in the color for `tone`. */
  async expectTone(tone: 'neutral' | 'good' | 'warn' | 'bad') {
    await expect(this.outcome.locator('text').last()).toContainClass(tone === 'neutral' ? 'name' : tone);
  }

  async expectStep(step: number, total: number) {
    await expect(this.page.getByRole('progressbar', { name: `Step ${step} of ${total}`, exact: true })).toBeVisible();
  }

  /** Calls a method of `window.faultline`, as in `call('digest')`. */
  async call<T>(name: string, ...args: unknown[]): Promise<T> {
    // The API returns JSON values. Playwright's own serialization is far slower for one as large as a view.
    const json = await this.page.evaluate(
      async ([name, args]) => {
        const api = (window as unknown as Record<string, Record<string, (...args: unknown[]) => unknown>>).faultline;
        return JSON.stringify({ value: await api[name](...args) });
      },
      [name, args] as const,
    );
    return JSON.parse(json).value;
  }
}
