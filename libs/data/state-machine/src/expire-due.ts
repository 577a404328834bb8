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
