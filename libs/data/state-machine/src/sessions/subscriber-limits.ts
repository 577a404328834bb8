const mebibyte = 1024 * 1024;

/** Limits for the subscribed names of a cluster. Each new leader logs all of them again. */
export const subscriberLimits = {
  nameLength: mebibyte,
  /** SUBSCRIBE refuses a new name beyond this sum of {@link loggedNameBytes}. */
  admittedBytes: 64 * mebibyte,
  /** Connections with few and short names may use this much more. */
  reserveBytes: 16 * mebibyte,
  /** Processes admit names before they hear of each other's, so the log carries more. */
  loggedBytes: 128 * mebibyte,
} as const;

/** The size of a name and its count in a checkpoint, whose JSON escapes some bytes. */
export function loggedNameBytes(name: string): number {
  return 16 + (/[^ !#-[\]-~]/.test(name) ? Buffer.byteLength(JSON.stringify(name)) : name.length);
}
