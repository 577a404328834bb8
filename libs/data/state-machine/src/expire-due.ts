import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { Executor } from './executor.ts';
import { fieldExpiry } from './faults/apply-position.ts';
import type { SkippedCommands } from './faults/skipped-commands.ts';

interface ExpiringState {
  readonly keyspace: Keyspace;
  readonly executor: Executor;
  readonly skips: SkippedCommands;
}

/** An entry without commands may delete this many times the base, which takes some 4 ms. */
const cleanupFactor = 2;

/**
 * How many expired keys, fields and tokens an entry may delete. It is the base plus one for each
 * TTL that the entry sets, so writes cannot outrun their cleanup.
 */
export function expiryQuota(
  { revision: rules }: Keyspace,
  base: number,
  commandCount: number,
  ttlsSet: number,
): number {
  if (rules < revision.eighth) return base;
  return commandCount === 0 ? cleanupFactor * base : base + ttlsSet;
}

/** No entry has this many commands, so the ids of fields and commands differ. */
const firstFieldNumber = 1_000_000_001;

/**
 * Works like `Keyspace.expireDue`, and gives the expiry of each field an id, because it loads a
 * value as a command does. Leaving the field alone would only stop the next entry, so a skipped
 * expiry deletes the hash. Earlier releases would not do that, so the ids need the fourth revision.
 */
export function expireDue(
  { keyspace, executor, skips }: ExpiringState,
  limit: number,
  includesResting: boolean,
): void {
  if (keyspace.revision < revision.fourth) {
    keyspace.expireDue(limit);
    return;
  }
  const { position } = executor;
  let number = firstFieldNumber;
  const mayOpen = (key: string) => {
    position.workBegins(fieldExpiry, number++);
    return (
      !skips.affectsEntry || !skips.skips(position.id ?? '', position.command, [fieldExpiry, key])
    );
  };
  keyspace.expireDue(limit, mayOpen, includesResting);
  position.commandEnds();
}
