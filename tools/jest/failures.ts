import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { TestResult } from '@jest/test-result';

const testsShownMax = 3;

/** Adds each failed spec to the file `CHECK_REPORT`, with which the output of the checks ends. */
export default class Failures {
  onTestResult(_test: unknown, { testFilePath, testResults, testExecError }: TestResult): void {
    const report = process.env.CHECK_REPORT;
    const failed = testResults.filter(({ status }) => status === 'failed');
    if (report === undefined || (failed.length === 0 && !testExecError)) return;
    const names = failed.slice(0, testsShownMax).map(({ fullName }) => fullName);
    if (failed.length > testsShownMax) names.push(`and ${failed.length - testsShownMax} more`);
    appendFileSync(
      report,
      `${[`FAILED ${relative('.', testFilePath)}`, ...names].join('\n    ')}\n`,
    );
  }
}
