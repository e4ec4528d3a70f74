// The /trace/ page with a recording of `faultline test`. A test in crates/maelstrom writes the fixture.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expectAccessible } from '../pages/axe';
import { expect, test } from '../pages/fixtures';

const RECORDING = readFileSync(join(import.meta.dirname, '../../crates/trace/tests/fixtures/recording.log'), 'utf8');

const choose = (page: Page, text: string) =>
  page.locator('input[type=file]').setInputFiles({ name: 'recording.log', mimeType: '', buffer: Buffer.from(text) });

async function open(page: Page, text: string) {
  await page.goto('trace/');
  await choose(page, text);
  await expect(page.getByRole('region', { name: 'Verdict' })).toBeVisible();
}

/** Returns the fixture with some of the first event's tags replaced. */
const withHeader = (tags: object) =>
  RECORDING.replace(/\t(.*)/, (_, header) => `\t${JSON.stringify({ ...JSON.parse(header), ...tags })}`);

const currentEvent = (page: Page) => page.locator('.spacetime .event-target[aria-current="true"]');
const stepper = (page: Page) => page.getByRole('group', { name: 'Operations that show the violation' });

test('a failed test opens at the violation and steps through its operations @desktop @phone', async ({ page }) => {
  await open(page, RECORDING);
  const verdict = page.getByRole('region', { name: 'Verdict' });
  await expect(verdict.getByRole('heading', { name: 'Not linearizable' })).toBeVisible();
  await expect(verdict).toContainText('Process 1 read 1 after write 2 had completed.');
  await expect(page.locator('.lane-name')).toHaveText(['c1', 'c2', 'n0', 'n1', 'n2', 'lin-kv', 'c3']);

  await expect(currentEvent(page)).toHaveAccessibleName(/^c2: receives read_ok from n1.*in a violation$/);
  await expect(currentEvent(page)).toBeInViewport();
  await expect(page.locator('.note.cited', { hasText: 'read_ok value=1' })).toBeInViewport();
  await expect(page.locator('.log [aria-current="true"]')).toContainText(/0\.223 s.*c2.*receives read_ok/);
  await expect(stepper(page)).toContainText(/Operation 2 of 2.*read \[0,null\] → ok \[0,1\]/);
  await expectAccessible(page, 'a recording');

  const previous = page.getByRole('button', { name: 'Previous operation' });
  await previous.press('Enter');
  await expect(previous).toBeFocused();
  await expect(stepper(page)).toContainText(/Operation 1 of 2.*write \[0,2\] → ok/);
  await expect(currentEvent(page)).toHaveAccessibleName(/^c1: receives write_ok from n0/);
  await expect(currentEvent(page)).toBeInViewport();
  await page.getByRole('button', { name: 'Next operation' }).click();
  await expect(currentEvent(page)).toHaveAccessibleName(/^c2: receives read_ok/);
});

test('a recording shows faults and lost messages, on either axis', async ({ page }) => {
  await open(page, RECORDING);
  for (const band of ['partition', 'down', 'paused']) {
    await expect(page.locator(`.band.${band}`)).toBeInViewport();
  }
  await expect(page.locator('.band-caption')).toContainText('partition {n0 n2} | {n1}');
  await expect(page.locator('.note.loss', { hasText: 'cut' })).toBeInViewport();
  await expect(page.getByRole('list', { name: 'Message types' })).toContainText('replicate');
  await page.getByRole('combobox', { name: 'Axis' }).selectOption({ label: 'Real time' });
  await expect(page.locator('.band-caption')).toContainText('since 0.20 s');
});

test('the violation is in view even if its lane is far down @desktop @phone', async ({ page }) => {
  const idle = Array.from({ length: 80 }, (_, index) => `idle${index}`);
  await open(page, withHeader({ lanes: [...idle, 'c1', 'c2', 'n0', 'n1', 'n2', 'lin-kv', 'c3'] }));
  await expect(currentEvent(page)).toBeInViewport();
});

test('a passing test opens at the start, with nothing left from the previous file', async ({ page }) => {
  await open(page, RECORDING);
  await page.getByRole('button', { name: 'Open another' }).click();
  await choose(page, withHeader({ passed: true, headline: 'linearizable', operations: [] }));
  await expect(page.getByRole('heading', { name: 'Linearizable', exact: true })).toBeVisible();
  await expect(page.locator('.spacetime [data-event="1"]')).toBeInViewport();
  await expect(stepper(page)).toHaveCount(0);
  await page.getByRole('searchbox', { name: 'Search the log' }).fill('receives read_ok');
  await expect(page.locator('.log li')).toHaveCount(1);
  await expect(page.locator('.log li.in-violation')).toHaveCount(0);
});

test('a hostile verdict is shown as text and leaves room for the diagram @desktop @phone', async ({ page }) => {
  const markup = '<img src=x onerror=alert(1)>';
  await open(page, withHeader({ headline: markup, explanation: Array(50).fill('x'.repeat(1500)), violation: 1e15 }));
  await expect(page.getByRole('heading', { name: markup })).toBeVisible();
  await expect(currentEvent(page)).toBeInViewport();
});
