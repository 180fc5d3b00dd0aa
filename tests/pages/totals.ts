// Ends the output with the line `N passed, N failed`, which .ci/run reads.
import type { FullResult, Reporter, TestCase, TestResult } from '@playwright/test/reporter';

export default class Totals implements Reporter {
  private readonly counts = { passed: 0, failed: 0, skipped: 0 };

  onTestEnd(_: TestCase, { status }: TestResult): void {
    this.counts[status === 'passed' || status === 'skipped' ? status : 'failed']++;
  }

  onEnd({ status }: FullResult): void {
    // An error outside the tests, such as a file that does not load, must count too.
    if (status !== 'passed' && this.counts.failed === 0) this.counts.failed = 1;
  }

  async onExit(): Promise<void> {
    const { passed, failed, skipped } = this.counts;
    console.log(`${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
  }
}
