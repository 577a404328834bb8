import type { Logger } from '@kiwi/kernel';
import { integer, message, repeated, rpc } from '@kiwi/rpc';
import { feedsCopyFrame } from '@kiwi/state-machine';
import type { FeedsCopy } from '@kiwi/state-machine';
import { feedDefinition } from '../feeds/feed-calls.ts';
import type { CopiedKind, CopyingNode } from './shard-copies.ts';
import { checkTakesCopies } from './shard-copies.ts';

/** A shard logs the definitions of feeds, unless it has later ones. It answers with its version. */
const copyFeeds = rpc(
  'copyFeeds',
  message<FeedsCopy>({
    version: integer,
    feeds: repeated(message({ definition: feedDefinition, serial: integer })),
  }),
  message({ version: integer }),
);

/** Copies the definitions of the feeds; see `FeedCatalog` of the state machine. */
export class FeedCopies implements CopiedKind {
  readonly name = 'feeds';
  readonly #node: CopyingNode;
  readonly #logger: Logger;

  constructor(node: CopyingNode, logger: Logger) {
    this.#node = node;
    this.#logger = logger;
    node.peers.serve(copyFeeds, (copy) => this.#adopt(copy));
  }

  version(): number {
    const { feedCatalog } = this.#node.coordinator.stateMachine;
    return feedCatalog.isUsed ? feedCatalog.version : 0;
  }

  async give(shard: number): Promise<void> {
    const { peers, coordinator } = this.#node;
    checkTakesCopies(coordinator);
    await peers.callLeader(shard, copyFeeds, coordinator.stateMachine.feedCatalog.copy());
  }

  async #adopt(copy: FeedsCopy) {
    const { coordinator } = this.#node;
    const { feedCatalog } = coordinator.stateMachine;
    checkTakesCopies(coordinator);
    if (copy.version > feedCatalog.version) {
      const warn = (feed: string) => this.#logger.warn('feed_part_dropped', { feed });
      await coordinator.commit(feedsCopyFrame.of({ copy }, 0, (feeds) => feeds.forEach(warn)));
    }
    return { version: feedCatalog.version };
  }
}
