// What happened to others: each incident is one tap away, and so is what would have helped.
import type { Page } from '@playwright/test';
import type { View } from '../pages/api';
import { expectClean } from '../pages/clean';
import { expect, test } from '../pages/journey';

const incidents = (page: Page) => page.getByRole('region', { name: 'Incidents' });
const value = (page: Page, name: string) => incidents(page).getByRole('button', { name, exact: true });

/** What stands under a node. */
const cells = (page: Page, node: string) =>
  page.evaluate(async (node) => {
    const view: View = await (window as never as { faultline: { view(): Promise<View> } }).faultline.view();
    return view.nodes.find(({ id }) => id === node)?.cells.map(({ text }) => text) ?? [];
  }, node);

test('an incident plays as it was, and mended @desktop @phone', async ({ page, player }) => {
  await page.goto('./');
  await page.getByRole('link', { name: 'Incidents, played' }).click();
  const titles = incidents(page).getByRole('heading', { level: 2 }).getByRole('button');
  await expect(titles).toHaveCount(6);
  await expect(titles.first()).toHaveAttribute('aria-expanded', 'true');
  await incidents(page).getByRole('button', { name: /came after its lock/ }).click();
  await expect(page).toHaveURL(/#late-write$/);
  await expect(value(page, 'As it was')).toHaveAttribute('aria-pressed', 'true');
  await player.ready();
  await expect.poll(() => cells(page, 'Storage')).toEqual(['old']);
  // What it replaced stood there only for a moment, which a slow machine may miss.
  await player.call('pause');
  let { event } = await player.view();
  while (event > 0 && (await cells(page, 'Storage')).includes('old')) await player.call('seek', { event: --event });
  expect(await cells(page, 'Storage')).toEqual(['new']);
  await value(page, 'Fencing tokens').click();
  await expect(page.getByText('33? I have seen 34.').first()).toBeVisible();
  expect(await cells(page, 'Storage')).toEqual(['new']);
  await expect(incidents(page).getByText('The storage refuses a number')).toBeVisible();
  await page.goBack();
  await expect(titles.first()).toHaveAttribute('aria-expanded', 'true');
});

test('an address that names an incident shows it @desktop @phone', async ({ page }) => {
  await page.goto('incidents/#charged-twice');
  const open = incidents(page).getByRole('heading', { level: 2 }).getByRole('button', { expanded: true });
  await expect(open).toContainText('twice');
  await expect(open).toBeInViewport();
});

test('the page of the incidents is clean @everywhere', async ({ page }) => {
  await page.goto('incidents/#charged-twice');
  await expect(value(page, 'One key for all attempts')).toBeVisible();
  await expectClean(page, 'incidents');
});
