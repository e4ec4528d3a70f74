// Accessibility checks with axe-core.
import { readFileSync } from 'node:fs';
import type Axe from 'axe-core';
import { type Frame, type Page, expect } from '@playwright/test';

const AXE_SOURCE = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');
declare const axe: typeof Axe;

/** Injects axe once per document. Parsing it takes longer than most checks. */
async function injectAxe(frame: Frame) {
  if (await frame.evaluate(() => 'axe' in window)) return;
  await frame.evaluate(`${AXE_SOURCE}; axe.configure({ allowedOrigins: ['<unsafe_all_origins>'] })`);
}

/** Returns one line per violated rule, optionally limited to the element `within` and to `rules`. */
export async function axeViolations(page: Page, within = 'html', rules?: string[]): Promise<string[]> {
  await Promise.all(page.frames().map(injectAxe));
  const violations = await page.evaluate(
    async ({ within, rules }) => (await axe.run(within, { resultTypes: ['violations'], ...(rules && { runOnly: rules }) })).violations,
    { within, rules },
  );
  return violations.map(({ id, nodes }) => {
    const targets = nodes.slice(0, 3).map((node) => `${node.target} ${node.any[0]?.message ?? node.all[0]?.message ?? ''}`);
    return `${id}: ${targets.join(' | ')}`;
  });
}

const LIGHT = ['light', undefined] as const;
const DARK = ['dark', ['color-contrast', 'link-in-text-block']] as const;

/**
 * Asserts that axe finds no violations. The dark theme only changes colors, so it is checked only against the
 * color rules, and only on the desktop.
 */
export async function expectAccessible(page: Page, label: string, within?: string) {
  const themes = page.viewportSize()!.width > 1024 ? [LIGHT, DARK] : [LIGHT];
  for (const [colorScheme, rules] of themes) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    // Poll, because the page may still be rendering the last input.
    await expect.poll(() => axeViolations(page, within, rules && [...rules]), `${label}, ${colorScheme}`).toEqual([]);
  }
}
