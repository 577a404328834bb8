import { isLoopback } from '@kiwi/cluster-config';
import { defaultTiming } from '@kiwi/raft-transport';

/** A running member dials an address that is down again within this time. */
export const redialMaxMs = 500;

/** How long a founder at this host waits to be dialed by a member that has the cluster's data. */
export function listeningMs(host: string): number {
  // On loopback, a dial fails at once, so only the next one and its handshake take time.
  if (isLoopback(host)) return redialMaxMs + defaultTiming.dialTimeoutMs;
  // Elsewhere its packets may have been dropped, and TCP repeats them after up to two seconds.
  return 3_000;
}
