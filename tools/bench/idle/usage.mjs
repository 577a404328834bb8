import { readFileSync, readdirSync } from 'node:fs';

/** What all threads of a process have used so far, and its private memory now. */
export function usageOf(pid) {
  const usage = { atMs: performance.now(), processorMs: 0, wakeUps: 0 };
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const read = (name) => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'utf8');
    usage.processorMs += Number.parseInt(read('schedstat'), 10) / 1e6;
    usage.wakeUps += fieldOf(read('status'), 'voluntary_ctxt_switches');
  }
  return {
    ...usage,
    bytes: 1024 * fieldOf(readFileSync(`/proc/${pid}/status`, 'utf8'), 'RssAnon'),
  };
}

function fieldOf(status, name) {
  return Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)[1]);
}
