import type { CommandInfo } from '@kiwi/commands';
import { readOnlyReplica } from '@kiwi/state-machine';

/**
 * The kind of port that a client has connected to. Clients do not say what they expect of a server,
 * so each kind of client is sent to its own port.
 *
 * - `main` serves in the configured mode.
 * - `cluster` serves one shard, as in mode `redirect`.
 * - `replica` serves all keys, refuses writes, and calls itself a replica.
 */
export type Entrance = 'main' | 'cluster' | 'replica';

const scriptCalls: ReadonlySet<string> = new Set(['eval', 'evalsha', 'fcall']);

/** The error line of a replica for a command that writes, or null. */
export function refusalOfReplica({ flags }: CommandInfo): string | null {
  return flags.includes('write') ? readOnlyReplica : null;
}

/** A replica runs scripts, but does not let them write. Returns null for other commands. */
export function readingCall({ name }: CommandInfo, args: readonly string[]): string[] | null {
  return scriptCalls.has(name) ? [`${name}_ro`, ...args.slice(1)] : null;
}
