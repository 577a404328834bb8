// Runs inside the nodes of a build with "+slow", and burns CPU time on their main thread.
import { isMainThread } from 'node:worker_threads';

/** What it burns, as a share of all other CPU time of the process. */
const share = 0.05;
/** A more frequent timer would itself add noticeably to that share. */
const intervalMs = 50;
/** A longer step of the clock means that the thread was not running. */
const stepMsMax = 0.1;

let burntMs = 0;

function burn() {
  const { user, system } = process.cpuUsage();
  const dueMs = share * ((user + system) / 1000 - burntMs);
  for (let lastMs = performance.now(); burntMs < dueMs;) {
    const nowMs = performance.now();
    burntMs += Math.min(nowMs - lastMs, stepMsMax);
    lastMs = nowMs;
  }
}

if (isMainThread) setInterval(burn, intervalMs).unref();
