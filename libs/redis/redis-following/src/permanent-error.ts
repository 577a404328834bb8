/**
 * The followed Redis cannot be followed until somebody changes something, so trying again would
 * only burden it.
 */
export class PermanentError extends Error {}

/** The Redis has sent what the cluster can apply only when a rolling upgrade has ended. */
export class UnfinishedUpgrade extends Error {}
