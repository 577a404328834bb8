/**
 * Shard 0 decides the definitions of the search indexes, and its leader gives the other shards
 * copies for their logs. A copy takes effect only if its version is higher. So any member of
 * shard 0 may send one at any time, and a new leader need not know what an earlier one has done.
 */
import type { Coordinator } from '@kiwi/coordinator';
import { messageOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { allShards } from '@kiwi/sharding';
import { catalogCopyFrame, isStoredCatalog } from '@kiwi/state-machine';
import type { CatalogOffer, CatalogVersion } from '../control/catalog-messages.ts';
import type { ShardPeers } from '../shard-peers.ts';

/** Another group may have taken the index of a shard, so its answer counts only this long. */
const confirmedMs = 5_000;
const retryMs = 100;

type Member = Pick<Coordinator, 'stateMachine' | 'logFeatures' | 'isLeader' | 'commit'>;

/** The shard is not asked again before this time, unless the catalog gets another version. */
interface Rest {
  readonly version: number;
  readonly untilMs: number;
}

interface Node {
  readonly peers: Pick<ShardPeers, 'callLeader'>;
  /** The number of shards in use. */
  readonly count: number;
}

export class CatalogCopies {
  readonly #node: Node;
  readonly #clock: Clock;
  /** By shard. It is null while a call is in flight. */
  readonly #rests = new Map<number, Rest | null>();
  #member: Member | null = null;

  constructor(node: Node, clock: Clock) {
    this.#node = node;
    this.#clock = clock;
  }

  use(member: Member): void {
    this.#member = member;
    const { catalog } = member.stateMachine;
    if (!catalog.isCopy) catalog.onChanged(() => this.#clock.atEndOfTurn(() => this.tick()));
  }

  /** Call it ten times a second. A cluster that has never had an index sends nothing. */
  tick(): void {
    const { stateMachine, isLeader } = this.#present;
    const { isCopy, version } = stateMachine.catalog;
    if (version === 0 || isCopy || !isLeader) return;
    for (const shard of allShards(this.#node.count).slice(1)) {
      const rest = this.#rests.get(shard);
      if (rest === null || (rest?.version === version && this.#clock.now() < rest.untilMs))
        continue;
      this.#rests.set(shard, null);
      const restFor = (ms: number) =>
        void this.#rests.set(shard, { version, untilMs: this.#clock.now() + ms });
      this.give(shard).then(
        () => {
          restFor(confirmedMs);
          this.tick();
        },
        () => restFor(retryMs),
      );
    }
  }

  /** Resolves when a shard has the present catalog. Call it in a member of shard 0. */
  async give(shard: number): Promise<void> {
    const { peers } = this.#node;
    const { catalog } = this.#present.stateMachine;
    if (catalog.version === 0) return;
    try {
      const { version } = await peers.callLeader(shard, 'copyCatalog', { catalog: null });
      if (version >= catalog.version) return;
      await peers.callLeader(shard, 'copyCatalog', { catalog: catalog.current });
    } catch (error) {
      throw new Error(`it lacks the search indexes: ${messageOf(error)}`, { cause: error });
    }
  }

  /** Answers `copyCatalog`. */
  async adopt({ catalog }: CatalogOffer): Promise<CatalogVersion> {
    const member = this.#present;
    if (catalog !== null) {
      if (!isStoredCatalog(catalog)) throw new Error('the catalog is malformed');
      if (!member.logFeatures.isSupported('indexes'))
        throw new Error('a member runs an earlier release, or has not connected yet');
      await member.commit(catalogCopyFrame.of({ catalog }));
    }
    return { version: member.stateMachine.catalog.version };
  }

  get #present(): Member {
    if (this.#member === null) throw new Error('the node is not assembled yet');
    return this.#member;
  }
}
