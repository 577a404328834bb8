import type { DataCommand } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { OpenBatches } from '../batching/open-batches.ts';
import type { Host } from '../cluster/host.ts';
import type { ReadLane } from '../lanes/read-lane.ts';
import type { OperationRunner } from '../operations/operation-runner.ts';
import type { Operation } from '../operations/operation.ts';

/** Longer calls would have to be uploaded to the log. */
const argumentBytesMax = 512 * 1024;

export interface LongReadsHost extends Host<'stateMachine' | 'consensus'> {
  readonly reads: ReadLane;
  readonly openBatches: OpenBatches;
  readonly runner: OperationRunner;
  /** Submits a read as a logged command. */
  readonly write: (command: DataCommand, operation: Operation, frame: Buffer) => void;
}

/**
 * Moves scripts that only read into the log when they take long. There they can pause and be
 * killed. A read has changed nothing, so the script simply begins again.
 */
export class LongReads {
  readonly #host: LongReadsHost;

  constructor(host: LongReadsHost) {
    this.#host = host;
  }

  /** Whether the running read could be moved. Later writes of its client must not overtake it. */
  mayMove(args: readonly string[]): boolean {
    const { runner, consensus } = this.#host;
    if (runner.running === null || runner.running.pendingInLog > 0) return false;
    if (consensus.suspension !== null) return false;
    return args.reduce((sum, { length }) => sum + length, 0) <= argumentBytesMax;
  }

  /** Moves a read that has paused, and everything that its client has submitted since. */
  move(operation: Operation): void {
    const { reads, openBatches, stateMachine, write } = this.#host;
    const { client, args } = operation;
    const later = [...reads.takeLater(client), ...openBatches.takeReads(client)];
    client.pending -= 1 + later.length;
    write(stateMachine.commands.commandOf(args), operation, encodeCommand(args));
    for (const one of later) openBatches.addUnlogged(one);
  }
}
