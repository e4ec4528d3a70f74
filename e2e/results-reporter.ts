// Writes each test's name, success and duration in milliseconds to the file in FAULTLINE_RESULTS, for the summary of
// `cargo xtask test`.
import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestResult } from '@playwright/test/reporter';

export default class ResultsReporter implements Reporter {
  private readonly results: [string, boolean, number][] = [];

  onTestEnd(test: TestCase, { status, duration }: TestResult) {
    if (status !== 'skipped') this.results.push([test.titlePath().slice(1).join(' › '), status === 'passed', Math.round(duration)]);
  }

  onEnd() {
    if (process.env.FAULTLINE_RESULTS) writeFileSync(process.env.FAULTLINE_RESULTS, JSON.stringify(this.results));
  }
}
