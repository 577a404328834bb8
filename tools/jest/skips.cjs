const { readFileSync, rmSync, writeFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join, relative } = require('node:path');

const specsShownMax = 12;

/** Ends a run with what was skipped and why. With `TEST_SKIPS=fail`, a skip fails the run. */
module.exports = class {
  #file = join(tmpdir(), `kiwi-missing-${process.pid}`);
  #error;

  /** `@kiwi/test-needs` adds a line to the file for each need that is not met. */
  onRunStart() {
    writeFileSync(this.#file, '');
    process.env.TEST_MISSING_FILE = this.#file;
  }

  onRunComplete(_contexts, { numPendingTests, testResults }) {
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

  getLastError() {
    return this.#error;
  }
};
