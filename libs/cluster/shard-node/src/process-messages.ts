import type { Configuration, LogConfiguration } from '@kiwi/cluster-config';
import type { MachineFile } from '@kiwi/data-directory';
import type { LoanMessage } from '@kiwi/redis-shards';
import type { ClusterMap } from '@kiwi/sharding';
import type { MemoryClaims } from './capacity/machine-memory.ts';

/** The first message to the process of a shard. Unlike flags, it is in no process list. */
export interface StartMessage {
  readonly type: 'start';
  readonly shard: number;
  /** The configuration of the whole machine, not of this shard's member. */
  readonly configuration: Configuration;
  readonly argv: readonly string[];
  readonly file: MachineFile;
  /** What CONFIG SET has changed since the machine started: names and values in turns. */
  readonly parameters: readonly string[];
}

/** What a supervisor knows about hangs. */
export interface Hangs {
  /** The shards whose processes stand still now. */
  readonly hanging: readonly number[];
  /** How often it has replaced the receiver's process for hanging. */
  readonly replacements: number;
}

export type SupervisorMessage =
  | StartMessage
  /** The process answers with `pong`. */
  | { readonly type: 'ping'; readonly hangs: Hangs; readonly claims: MemoryClaims }
  | { readonly type: 'map'; readonly map: ClusterMap }
  /** All processes of the machine have sent `caughtUp`. */
  | { readonly type: 'started' }
  /** The answer to `jobsFinished`. */
  | { readonly type: 'release' }
  /** Another process of the machine has sent it. */
  | { readonly type: 'loan'; readonly message: LoanMessage }
  | { readonly type: 'processEnded'; readonly shard: number }
  | { readonly type: 'log'; readonly log: LogConfiguration };

export type ProcessMessage =
  /** The process waits for its `StartMessage`. */
  | { readonly type: 'hello' }
  | { readonly type: 'listening' }
  /** The process has replayed its log. */
  | { readonly type: 'loaded' }
  /** It has also applied the entries that arrived meanwhile. */
  | { readonly type: 'caughtUp' }
  | { readonly type: 'pong'; readonly claim: MemoryClaims[number] }
  /** The machine has no data, and has guessed the layout of its cluster wrongly. */
  | { readonly type: 'rejoin' }
  /** The process is about to stop, and waits for the others; see `JobBarrier`. */
  | { readonly type: 'jobsFinished' }
  /** A client has sent SHUTDOWN. */
  | { readonly type: 'shutdown' }
  | { readonly type: 'map'; readonly map: ClusterMap }
  /** The supervisor passes it on, with its handle. */
  | { readonly type: 'loan'; readonly to: number; readonly message: LoanMessage }
  | { readonly type: 'parameters'; readonly parameters: readonly string[] };

/** The channel between the process of a shard and its supervisor. */
export interface SupervisorLink {
  readonly tell: (message: ProcessMessage, handle?: object) => void;
  readonly onMessage: (listener: (message: SupervisorMessage, handle?: object) => void) => void;
}
