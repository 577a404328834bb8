import { execFileSync } from 'node:child_process';
import { sum } from './statistics.ts';

/** The CPU time that the servers at the ports of these loads have used so far. */
export function processorSeconds(loads: { port: number }[]) {
  const texts = loads.map(({ port }) =>
    execFileSync('redis-cli', ['-p', `${port}`, 'INFO', 'cpu']),
  );
  const fields = [...texts.join('').matchAll(/^used_cpu_(?:sys|user):(\S+)/gm)];
  return sum(fields.map(([, value]) => Number(value)));
}
