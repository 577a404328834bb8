import { ConfigError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { otherPinned } from '@kiwi/shard-transport';
import type { LinkAddress } from '@kiwi/shard-transport';
import { foundingCountOf, isPinnedBySetting, isSamePinned, pinnedText } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import type { ShardPeers } from './shard-peers.ts';

/** What the log of a shard says. */
interface LoggedState {
  readonly cluster: { readonly id: string };
  readonly pinned: { readonly list: PinnedList };
  readonly slots: { readonly epoch: number };
}

/**
 * Keeps a process from routing by other pinned databases than the logs of the shards have. It
 * matters only while processes route by their setting (`isPinnedBySetting`). Afterwards they learn
 * the list from shard 0, and the shards turn back what was routed by another.
 *
 * - A process routes by its configuration, and has links only to processes with the same list.
 * - A member serves only while its log has that list, and stops if its log has another.
 * - No process admits a client before a serving member of shard 0 has told it the users.
 * - `FoundingAgreement` keeps one wrong configuration from deciding for a new cluster.
 */
export class PinnedAgreement {
  readonly #configured: PinnedList;
  readonly #shard: number;
  readonly #peers: Pick<ShardPeers, 'map'>;
  readonly #logger: Logger;
  /** Names the last process that was refused for its list. */
  refusal: string | null = null;

  constructor(
    configured: PinnedList,
    shard: number,
    peers: Pick<ShardPeers, 'map'>,
    logger: Logger,
  ) {
    this.#configured = configured;
    this.#shard = shard;
    this.#peers = peers;
    this.#logger = logger;
  }

  isInForce({ pinned, slots }: LoggedState): boolean {
    const { map } = this.#peers;
    const isAsFounded =
      slots.epoch === 0 &&
      map.shards[this.#shard]?.generation === undefined &&
      this.#shard < foundingCountOf(map);
    return !isAsFounded || !isPinnedBySetting(map) || isSamePinned(pinned.list, this.#configured);
  }

  /** Why the member must stop, or null. A shard has its first list once its group has an id. */
  faultOf(state: LoggedState): Error | null {
    if (state.cluster.id === '' || this.isInForce(state)) return null;
    return new ConfigError(
      'KIWI_SHARDS_MISMATCH',
      `Shard ${this.#shard} was founded with cluster.pinned_databases = ` +
        `${pinnedText(state.pinned.list)}, and this machine has ${pinnedText(this.#configured)}. ` +
        'Start it with that list. "kiwi pin" and "kiwi unpin" change the list of a running cluster.',
    );
  }

  linkFailed({ host, port }: LinkAddress, reason: string): void {
    if (!reason.startsWith(otherPinned)) return;
    this.refusal = `${host}:${port} cannot be used: ${reason}`;
    this.#logger.error('pinned_databases_differ', { host, port, reason });
  }
}
