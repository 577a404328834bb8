import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { AggregatedResult } from '@jest/test-result';

const specsShownMax = 12;

/** Ends a run with what was skipped and why. With `TEST_SKIPS=fail`, a skip fails the run. */
export default class Skips {
  readonly #file = join(tmpdir(), `kiwi-missing-${process.pid}`);
  #error: Error | undefined;

  /** `@kiwi/test-needs` adds a line to the file for each need that is not met. */
  onRunStart(): void {
    writeFileSync(this.#file, '');
    process.env.TEST_MISSING_FILE = this.#file;
  }

  onRunComplete(_contexts: unknown, { numPendingTests, testResults }: AggregatedResult): void {
    const missing = [...new Set(readFileSync(this.#file, 'utf8').split('\n'))].filter(Boolean);
    rmSync(this.#file);
    if (numPendingTests > 0 && process.env.TEST_SKIPS === 'fail') {
      this.#error = new Error('Tests were skipped.');
    } else if (missing.length === 0) return;
    const specs = testResults
      .filter((spec) => spec.numPendingTests > 0)
      .sort((a, b) => b.numPendingTests - a.numPendingTests)
      .map(
        (spec) =>
          `${String(spec.numPendingTests).padStart(6)}  ${relative('.', spec.testFilePath)}`,
      );
    const more = specs.length - specsShownMax;
    const lines = [
      `\n${numPendingTests} tests were skipped${this.#error ? ', which TEST_SKIPS=fail forbids' : ''}:`,
      ...specs.slice(0, specsShownMax),
      ...(more > 0 ? [`        and some in ${more} more specs`] : []),
      `This machine lacks: ${missing.sort().join(', ') || 'nothing; the specs skip by themselves'}.`,
      'This command installs the programs on Debian: sudo tools/test-programs/install.sh',
    ];
    process.stderr.write(`${lines.join('\n')}\n`);
  }

  getLastError(): Error | undefined {
    return this.#error;
  }
}
