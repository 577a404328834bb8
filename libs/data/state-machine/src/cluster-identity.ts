import { hook } from '@kiwi/kernel';

/**
 * The id of the cluster, part of the replicated state. Members present it when they connect, so
 * that nodes of different clusters never mix, even if ids, addresses and secrets are the same.
 */
export class ClusterIdentity {
  /** Called when the id becomes known. */
  readonly onKnown = hook<string>();
  #id = '';

  /** Empty until the cluster has an id. */
  get id(): string {
    return this.#id;
  }

  /** The first id in the log counts. Leaders may have submitted several. */
  name(id: string): void {
    if (this.#id === '') this.replaceWith(id);
  }

  /** Restores the id of a checkpoint. */
  replaceWith(id: string): void {
    if (id === this.#id) return;
    this.#id = id;
    if (id !== '') this.onKnown.emit(id);
  }
}
