export {
  capacityOf,
  footprintOf,
  memoryShortfallOf,
  recentLogBytes,
  reserveShare,
  restartShortfallOf,
} from './admission.ts';
export type { Footprint, Layout, MachineSize } from './admission.ts';
export { consumers, indexOvershoot } from './consumers.ts';
export { Ledger } from './ledger.ts';
export { emptyBytes, noSettings, unlimitedCapacity } from './limits.ts';
export type { MemoryCapacity, MemorySettings } from './limits.ts';
export { MemoryGuard } from './memory-guard.ts';
export { isNear, wholeBytes } from './memory-report.ts';
