import { rmSync, writeFileSync, writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { answerBusyProbes } from '@kiwi/listener/answer-busy-probes';
import { ApplyPosition } from '@kiwi/state-machine/apply-position';
import type { WatchdogData } from './apply-watchdog.ts';

/** A process takes longer than two of these to run out of memory, because V8 first collects. */
const busyLookMs = 25;
const idleLookMs = 500;
/** The looks stay frequent for this long after an entry, and after the start. */
const busyMs = 2_000;
const firstReportMs = 1_000;
const standardError = 2;

const { memory, noteFile } = workerData as WatchdogData;
const position = new ApplyPosition(memory);
let progress: string | null = null;
let index = 0;
/** These times count looks, which keeps a pause of the whole process from counting. */
let stuckMs = 0;
let idleMs = 0;
let reportAtMs = firstReportMs;

function look(): void {
  const before = progress;
  progress = position.progress;
  idleMs = progress === null && position.index === index ? idleMs + busyLookMs : 0;
  ({ index } = position);
  if (progress !== null && progress === before) stayed();
  else if (stuckMs > 0) {
    stuckMs = 0;
    reportAtMs = firstReportMs;
    attempt(() => rmSync(noteFile, { force: true }));
  }
  setTimeout(look, idleMs < busyMs ? busyLookMs : idleLookMs);
}

function stayed(): void {
  // A process that runs out of memory ends without another word, so the next start must speak.
  if (stuckMs === 0) {
    attempt(() => writeFileSync(noteFile, `${position.describe()}. ${position.advice()}`));
  }
  stuckMs += busyLookMs;
  if (stuckMs < reportAtMs) return;
  reportAtMs += Math.min(3 * reportAtMs, 60_000);
  const line = `kiwi: The node has been applying ${position.describe()} for ${stuckMs / 1000} s. It may still end. ${position.advice()}\n`;
  // The logger and `process.stderr` would wait for the main thread.
  attempt(() => writeSync(standardError, line));
}

function attempt(write: () => void): void {
  try {
    write();
  } catch {
    // The disk or the pipe is full. The node goes on without the report.
  }
}

look();
if (parentPort !== null) answerBusyProbes(parentPort);
