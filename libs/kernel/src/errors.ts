/** The kinds of operating errors; see `docs/reference/error-codes.md` for every code. */
export type KiwiErrorKind = 'config' | 'network' | 'storage' | 'raft';

type ErrorOptions = { cause?: unknown; details?: Readonly<Record<string, unknown>> };

/**
 * The base of all errors that Kiwi's libraries throw on purpose. Check `code`, not the message or
 * `instanceof`.
 */
export class KiwiError extends Error {
  /** Stable, upper case: `KIWI_CONFIG_INVALID`. */
  readonly code: string;
  readonly kind: KiwiErrorKind;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(kind: KiwiErrorKind, code: string, message: string, options: ErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = new.target.name;
    this.kind = kind;
    this.code = code;
    this.details = options.details ?? {};
  }
}

/** The configuration is wrong; the process does not start. */
export class ConfigError extends KiwiError {
  constructor(code: string, message: string, options?: ErrorOptions) {
    super('config', code, message, options);
  }
}

/** A listener or connection failed. */
export class NetworkError extends KiwiError {
  constructor(code: string, message: string, options?: ErrorOptions) {
    super('network', code, message, options);
  }
}

/** The disk refused an operation, or its data is damaged. */
export class StorageError extends KiwiError {
  constructor(code: string, message: string, options?: ErrorOptions) {
    super('storage', code, message, options);
  }
}

/** The message of whatever was thrown. */
export function messageOf(error: unknown): string {
  return String((error as { readonly message?: unknown } | null)?.message ?? error);
}

/** The code of whatever was thrown, such as `ENOENT` or `KIWI_LOG_CORRUPT`, or null. */
export function errorCode(error: unknown): string | null {
  const code = (error as { readonly code?: unknown } | null)?.code;
  return typeof code === 'string' ? code : null;
}

/** An import, export or restore cannot go on. The message tells users why, and what to do. */
export function operationError(message: string, cause?: unknown): KiwiError {
  return new KiwiError('network', 'KIWI_TRANSFER_FAILED', message, { cause });
}
