import type { Machine } from '../cluster-map.ts';

/** Machines with the ids 1 to `count`. With `zones`, they take turns in that many zones. */
export function machinesUpTo(count: number, zones = 0): Machine[] {
  return Array.from({ length: count }, (_, i) => ({
    id: i + 1,
    host: `m${i + 1}`,
    port: 7379,
    clientHost: `m${i + 1}`,
    clientPort: 7379,
    zone: zones === 0 ? '' : `zone ${i % zones}`,
    isLeaving: false,
    version: 0,
  }));
}
