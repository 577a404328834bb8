import { writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { ApplyPosition } from '@kiwi/state-machine/apply-position';

const lookMs = 500;
/** Early, because a command that exhausts the memory ends the process without another word. */
const firstReportLooks = 2;
const standardError = 2;

const position = new ApplyPosition(workerData as SharedArrayBuffer);
let progress: string | null = null;
/** Counting looks instead of time keeps a pause of the whole process from counting. */
let looks = 0;
let reportAt = firstReportLooks;

function look(): void {
  const before = progress;
  progress = position.progress;
  if (progress === null || progress !== before) {
    [looks, reportAt] = [0, firstReportLooks];
    return;
  }
  if (++looks < reportAt) return;
  reportAt += Math.min(3 * reportAt, 60_000 / lookMs);
  const line =
    `kiwi: The node has been applying ${position.describe()} for ${(looks * lookMs) / 1000} s. ` +
    'If it does not end, see "A command that stops the cluster" in docs/recovery.md.\n';
  try {
    // The logger and `process.stderr` would wait for the main thread.
    writeSync(standardError, line);
  } catch {
    // The pipe is full or closed. The next report tries again.
  }
}

setInterval(look, lookMs);
