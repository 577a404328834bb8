import type { OpenBatches } from '../batching/open-batches.ts';
import { Operation } from '../operations/operation.ts';
import type { LargeCommands } from './large-commands.ts';
import type { WriteLane } from '../lanes/write-lane.ts';

/** Only a client that has ended just its own side reads it. */
const withdrawn =
  'CLUSTERDOWN The client ended its input while there was no leader; the command was not executed';

interface WithdrawalHost {
  readonly writes: WriteLane;
  readonly openBatches: OpenBatches;
  readonly largeCommands: LargeCommands;
}

/**
 * Removes the writes that no leader has received and whose clients have left, because a client that
 * gives up sends its writes again. Call it when a time without a leader ends, before any is sent.
 */
export function withdrawAbandoned({ writes, openBatches, largeCommands }: WithdrawalHost): void {
  const open = openBatches.batch;
  for (const batch of open === null ? writes.unsent : [...writes.unsent, open]) {
    for (const [position, { kind, client, args }] of batch.operations.entries()) {
      if (kind !== 'write' || client.closing?.hasLeft(args) !== true) continue;
      // The error keeps the write's place, because earlier replies may be missing.
      const refuse = (): void => client.reply.error(withdrawn);
      batch.withdraw(position, new Operation('local', client, null, [], 0, refuse));
      client.closing.withdrawn();
    }
  }
  largeCommands.withdrawAbandoned(withdrawn);
}
