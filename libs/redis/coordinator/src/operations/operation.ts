import type { DataCommand } from '@kiwi/commands';
import { noStamp } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { CoordinatorClient } from './client.ts';

/**
 * - `write`: logged; runs on every node when its entry is applied.
 * - `read`: runs on this node, at its position in the batch or at a read index.
 * - `local`: accesses no data (PING, CLIENT …) and only keeps its position in the order of replies.
 */
export type OperationKind = 'write' | 'read' | 'local';

/** What a local operation does when it is its turn. */
export type LocalAction = () => void;

/** A data command among other steps. */
interface CommandStep extends EncodedFrame {
  readonly command: DataCommand;
  /** False for a read, which runs only on the client's node. */
  readonly isLogged?: boolean;
}

/** An action writes a reply, such as that of PING. It runs only if the client still waits. */
export type Step = EncodedFrame | CommandStep | { readonly action: LocalAction };

export function isLogged(step: Step): step is EncodedFrame {
  return !('action' in step) && (!('isLogged' in step) || step.isLogged !== false);
}

/** An operation that is more than a single command: a transaction, WATCH, or a blocking command. */
export interface Submission {
  /** If any step is logged, the first one is. */
  readonly steps: readonly Step[];
  /** What the entry holds of them. The other logged steps are in an upload. */
  readonly frames: readonly EncodedFrame[];
  /** Whether it changes no data. Then the client can safely repeat it, whatever happened to it. */
  readonly onlyReads?: boolean;
  /** Whether its client goes on waiting after the last step; see `BlockedOperations`. */
  readonly isWaiting?: (() => boolean) | undefined;
  /** Replaces `TurnBacks.command` for steps that are more than one command. */
  readonly turnedBack?: (() => void) | undefined;
  /** It is called inside `apply`, after the last step. */
  readonly applied?: (() => void) | undefined;
}

/** A command of a client on its way through the coordinator. */
export class Operation {
  readonly kind: OperationKind;
  readonly client: CoordinatorClient;
  readonly command: DataCommand | null;
  readonly args: readonly string[];
  readonly db: number;
  readonly action: LocalAction | null;
  readonly submission: Submission | null;
  /** See `CoordinatorClient.epoch`. It is null for frames of the node itself. */
  epoch: number | null;
  /** See `CoordinatorClient.stamp`. */
  stamp: string;
  /** The frame of a command that is no part of a pipeline. It may differ from `args`. */
  frame: Buffer | null = null;
  /** Whether it has had its one wait for the disk. */
  isPrefetched = false;

  constructor(
    kind: OperationKind,
    client: CoordinatorClient,
    command: DataCommand | null,
    args: readonly string[],
    db: number,
    action: LocalAction | null,
    submission: Submission | null = null,
  ) {
    this.kind = kind;
    this.client = client;
    this.command = command;
    this.args = args;
    this.db = db;
    this.action = action;
    this.submission = submission;
    this.epoch = client.epoch ?? null;
    this.stamp = client.stamp ?? noStamp;
  }

  /** Tells its client that it has not run, and must be sent again. */
  turnBack(): void {
    const { client, submission } = this;
    if (!client.turnBacks) return;
    if (submission?.turnedBack !== undefined) return submission.turnedBack();
    const last = submission?.steps.at(-1);
    client.turnBacks.command(last !== undefined && 'args' in last ? last.args : this.args);
  }
}

/** The reply to an operation that has waited too long to be sent. */
export const tooSlow =
  'CLUSTERDOWN The cluster is overloaded or slow; the command was not executed';
