// The app works without the files that the page generator computes, so no other test would miss them.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';

/** Returns the directories in `sections` of the built site that have a lesson. */
function pages(...sections: string[]): string[] {
  const parents = sections.map((section) => join(import.meta.dirname, '..', '..', 'dist', section));
  const all = parents.flatMap((parent) => readdirSync(parent).map((name) => join(parent, name)));
  const found = all.filter((page) => existsSync(join(page, 'lesson.json')));
  expect(found.length).toBeGreaterThan(100);
  return found;
}

test('no card’s picture is blank', { tag: '@core' }, () => {
  for (const page of pages('incidents', 'lesson', 'puzzles', 'sandbox')) {
    expect(readFileSync(join(page, 'picture.svg'), 'utf8'), page).toContain('class="scene"');
  }
});

test('every open task comes with its solutions', () => {
  for (const page of pages('lesson', 'puzzles')) {
    const { steps, solutions } = JSON.parse(readFileSync(join(page, 'lesson.json'), 'utf8'));
    if (!steps.some((step: { task?: object }) => step.task)) continue;
    expect(solutions, page).toMatch(/^solutions-/);
    expect(readFileSync(join(page, solutions)).length, page).toBeGreaterThan(0);
  }
});
