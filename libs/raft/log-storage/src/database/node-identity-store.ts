import { StorageError } from '@kiwi/kernel';
import type { DirectoryId, NodeId } from '@kiwi/raft-core';
import { encodeRecord } from './record.ts';
import { recordKey } from './keys.ts';
import type { BatchWriter } from './batch-writer.ts';

/** The owner of a directory. */
export interface DirectoryClaim {
  readonly nodeId: NodeId;
  /** The cluster, if it has a name. A claim without it matches any cluster. */
  readonly clusterId?: string;
  /** See `NodeIdentityStore.directoryId`. Earlier releases keep it without knowing it. */
  readonly directoryId?: DirectoryId;
}

/** The identity read when a directory is opened. */
export interface StoredIdentity {
  readonly claim: DirectoryClaim | null;
  /** 0 if the node has never run. */
  readonly incarnation: number;
}

/**
 * The identity of the node, durable in the same database as its log: its id, and the number of its
 * current run.
 */
export class NodeIdentityStore {
  readonly #directory: string;
  readonly #writer: Pick<BatchWriter, 'enqueue'>;
  readonly #wallClock: () => number;
  #claim: DirectoryClaim | null;
  #incarnation: number;

  constructor(options: {
    readonly directory: string;
    readonly writer: Pick<BatchWriter, 'enqueue'>;
    readonly wallClock: () => number;
    readonly stored: StoredIdentity;
  }) {
    this.#directory = options.directory;
    this.#writer = options.writer;
    this.#wallClock = options.wallClock;
    this.#claim = options.stored.claim;
    this.#incarnation = options.stored.incarnation;
  }

  /** The owner of the directory. Null until the first `claim`. */
  get owner(): DirectoryClaim | null {
    return this.#claim;
  }

  /**
   * Checks whether `claim` would succeed, without writing anything.
   *
   * @throws StorageError `KIWI_STORAGE_FOREIGN` when the directory already belongs to another node
   *   or cluster.
   */
  check(claim: DirectoryClaim): void {
    const owner = this.#claim;
    if (owner !== null && owner.nodeId !== claim.nodeId) {
      throw this.#foreign(`node ${owner.nodeId}, and this is node ${claim.nodeId}`, claim);
    }
    const clusterId = claim.clusterId ?? owner?.clusterId;
    if (owner?.clusterId !== undefined && owner.clusterId !== clusterId) {
      throw this.#foreign(`cluster "${owner.clusterId}", and this is "${clusterId}"`, claim);
    }
  }

  /**
   * Assigns the directory to this node permanently. If it could use the log under another id, one
   * machine could vote as two.
   *
   * @throws StorageError `KIWI_STORAGE_FOREIGN` when it already belongs to another node or cluster.
   */
  async claim(claim: DirectoryClaim): Promise<void> {
    this.check(claim);
    const owner = this.#claim;
    const clusterId = claim.clusterId ?? owner?.clusterId;
    if (owner !== null && owner.clusterId === clusterId) return;
    const merged = clusterId === undefined ? claim : { ...owner, ...claim, clusterId };
    await this.#put('identity', merged);
    this.#claim = merged;
  }

  /**
   * The id by which `RaftNode` knows this directory. The first call draws it, and claims the
   * directory. It is stored with the log, so that the two are lost together.
   *
   * @param random uniform in [0, 1)
   * @throws StorageError `KIWI_STORAGE_FOREIGN` when the directory belongs to another node
   */
  async directoryId(nodeId: NodeId, random: () => number = Math.random): Promise<DirectoryId> {
    this.check({ nodeId });
    if (this.#claim?.directoryId !== undefined) return this.#claim.directoryId;
    // A source may have only 32 bits in each number.
    const directoryId =
      Math.floor(random() * 2 ** 26) * 2 ** 26 + Math.floor(random() * 2 ** 26) + 1;
    const claim = { ...this.#claim, nodeId, directoryId };
    await this.#put('identity', claim);
    this.#claim = claim;
    return directoryId;
  }

  /**
   * Gives the node's directory to another cluster, as a forced restart must.
   *
   * @throws StorageError `KIWI_STORAGE_FOREIGN` when it belongs to another node.
   */
  async changeCluster(
    claim: Required<Pick<DirectoryClaim, 'nodeId' | 'clusterId'>>,
  ): Promise<void> {
    this.check({ nodeId: claim.nodeId });
    const changed = { ...this.#claim, ...claim };
    await this.#put('identity', changed);
    this.#claim = changed;
  }

  /**
   * Returns a number for this incarnation of the node, higher than for all earlier incarnations. It
   * is durable when it is returned. It is about the Unix time in milliseconds, so that it increases
   * even after the directory was lost. It also exceeds `above`, the number of a run that others
   * remember.
   */
  async bumpIncarnation(above = 0): Promise<number> {
    this.#incarnation = Math.max(this.#incarnation + 1, above + 1, this.#wallClock());
    const incarnation = this.#incarnation;
    await this.#put('incarnation', incarnation);
    return incarnation;
  }

  async #put(name: 'identity' | 'incarnation', value: unknown): Promise<void> {
    const key = recordKey(name);
    const record = encodeRecord(key, value);
    await this.#writer.enqueue([{ type: 'put', key, value: record }], record.length, true);
  }

  #foreign(whose: string, claim: DirectoryClaim): StorageError {
    return new StorageError(
      'KIWI_STORAGE_FOREIGN',
      `The directory ${this.#directory} belongs to ${whose}. ` +
        'Check cluster.node_id and cluster.data_dir; a node must always keep its own directory.',
      { details: { directory: this.#directory, owner: this.#claim, claim } },
    );
  }
}
