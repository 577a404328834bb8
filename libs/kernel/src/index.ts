export { counted } from './counted.ts';
export {
  ConfigError,
  errorCode,
  KiwiError,
  messageOf,
  NetworkError,
  operationError,
  StorageError,
} from './errors.ts';
export type { KiwiErrorKind } from './errors.ts';
export { hook } from './hook.ts';
export type { Hook, Listen } from './hook.ts';
export { maxmemoryPolicies } from './eviction-policies.ts';
export { keepAlive } from './keep-alive.ts';
export type { KeepAliveSocket } from './keep-alive.ts';
export { boundedJson, surelyFitsJson } from './large-values/bounded-json.ts';
export { valuePages, ValueReader } from './large-values/value-pages.ts';
export { silentLogger } from './logger.ts';
export type { LogFields, Logger } from './logger.ts';
export { isLoopback } from './loopback.ts';
export { release } from './release.ts';
export { proofOf, provenSecret } from './secret-proof.ts';
export { sumOf } from './sum.ts';
export { realClock, watchSharedTimer } from './world/real-clock.ts';
export { pause, repeat, stoppableClock, withTimeout } from './world/clock.ts';
export type { Cancel, Clock, StoppableClock, Timers } from './world/clock.ts';
export { randomUuid, realRandomness } from './world/randomness.ts';
export type { Randomness } from './world/randomness.ts';
export type { ScratchFile } from './scratch-file.ts';

export { nextSharedTimer, onSharedTimer, untilSharedTimerMs } from './world/shared-timer.ts';
