import type { CommandTable } from '@kiwi/commands';
import type { Keyspace } from '@kiwi/keyspace';
import type { CommandFaultListener } from './faults/error-line.ts';
import type { FrameSource } from './frames/frame-source.ts';
import type { NodeMemory } from './memory/own-capacity.ts';
import type { ScriptEngine } from './scripts/script-engine.ts';
import type { LocalScripting } from './scripts/script-surroundings.ts';
import type { LocalWaiters } from './blocking/wake-blocked-clients.ts';

/**
 * The batches created by this node, whose clients it must answer. It keeps the parsed commands in
 * memory.
 */
export interface LocalBatches {
  readonly node: number;
  readonly incarnation: number;
  /** The frames of this node's batch, which is next in the log. Called inside `apply`. */
  framesOf(sequence: number): FrameSource;
  /** Reports a batch of this node out of sequence. The missing ones must be sent again. */
  gap(sequence: number): void;
  /** The waiting commands of this node. Undefined when it never has any. */
  readonly waiting?: LocalWaiters;
}

export interface KiwiStateMachineOptions {
  readonly keyspace: Keyspace;
  readonly commands: CommandTable;
  /** Undefined for a node that forms no batches. */
  readonly local?: LocalBatches;
  /**
   * The number of expired keys that any entry may delete; see `expiryQuota`. It is part of the
   * replicated behaviour and must be the same on all nodes.
   */
  readonly expiredPerEntryMax?: number;
  /** Limits reads and replies. Default: they have no limit. */
  readonly memory?: NodeMemory;
  readonly onFault?: CommandFaultListener;
  /** Runs scripts. Without it there are no script commands. */
  readonly scripts?: ScriptEngine;
  /** Undefined for a node without clients. */
  readonly scripting?: LocalScripting;
  /** Called when keys were evicted, with their number. */
  readonly onEvicted?: (keys: number) => void;
}
