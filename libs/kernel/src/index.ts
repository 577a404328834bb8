export { ConfigError, KiwiError, NetworkError, StorageError } from './errors.ts';
export type { KiwiErrorKind } from './errors.ts';
export { silentLogger } from './logger.ts';
export type { LogFields, Logger } from './logger.ts';
export { release } from './release.ts';
export { proofOf, provenSecret } from './secret-proof.ts';
export { transferError } from './transfer-error.ts';
