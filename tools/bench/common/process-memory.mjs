import { readFileSync, readdirSync } from 'node:fs';

/** The private memory in bytes of all processes that one has started, directly or not. */
export function memoryOfDescendants(ancestor = process.pid) {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(statusOf);
  const below = (pid) =>
    processes
      .filter(({ parent }) => parent === pid)
      .reduce((sum, child) => sum + child.bytes + below(child.pid), 0);
  return below(ancestor);
}

/** The current and the highest resident memory of a process in bytes. 0 when it has ended. */
export function residentMemory(pid) {
  const [{ now, highest } = { now: 0, highest: 0 }] = statusOf(pid);
  return { now, highest };
}

function statusOf(pid) {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const field = (name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
    const [bytes, now, highest] = ['RssAnon', 'VmRSS', 'VmHWM'].map((name) => field(name) * 1024);
    return [{ pid: Number(pid), parent: field('PPid'), bytes, now, highest }];
  } catch {
    // The process has ended meanwhile.
    return [];
  }
}
