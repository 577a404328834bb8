export { StaticDiscovery } from './static-discovery.ts';
export { healthThresholds, idleIntervalMs, PeerHealthMonitor } from './peer-health.ts';
export type { PeerTransition } from './peer-health.ts';
