import { readFileSync, readdirSync } from 'node:fs';

/** The private memory in bytes of all processes that this one has started, directly or not. */
export function memoryOfDescendants() {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(statusOf);
  const below = (pid) =>
    processes
      .filter(({ parent }) => parent === pid)
      .reduce((sum, child) => sum + child.bytes + below(child.pid), 0);
  return below(process.pid);
}

function statusOf(pid) {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const field = (name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
    return [{ pid: Number(pid), parent: field('PPid'), bytes: field('RssAnon') * 1024 }];
  } catch {
    // The process has ended meanwhile.
    return [];
  }
}
