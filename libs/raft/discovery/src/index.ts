export { discover } from './discover.ts';
export type { DiscoveryWorld } from './discover.ts';
export { logLookups } from './lookup-log.ts';
export { healthThresholds, idleIntervalMs, PeerHealthMonitor } from './peer-health.ts';
export type { PeerTransition } from './peer-health.ts';
