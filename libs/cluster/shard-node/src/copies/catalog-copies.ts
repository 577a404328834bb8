import { anyValue, integer, message, rpc } from '@kiwi/rpc';
import { catalogCopyFrame, isStoredCatalog } from '@kiwi/state-machine';
import type { CopiedKind, CopyingNode } from './shard-copies.ts';

/** A shard logs the search indexes, unless it has later ones. With null, the call only asks. */
const copyCatalog = rpc(
  'copyCatalog',
  message({ catalog: anyValue }),
  message({ version: integer }),
);

/** Copies the definitions of the search indexes. */
export class CatalogCopies implements CopiedKind {
  readonly name = 'search indexes';
  readonly #node: CopyingNode;

  constructor(node: CopyingNode) {
    this.#node = node;
    node.peers.serve(copyCatalog, ({ catalog }) => this.#adopt(catalog));
  }

  version(): number {
    return this.#node.coordinator.stateMachine.catalog.version;
  }

  async give(shard: number): Promise<void> {
    const { peers, coordinator } = this.#node;
    const { catalog } = coordinator.stateMachine;
    if (catalog.version === 0) return;
    const { version } = await peers.callLeader(shard, copyCatalog, { catalog: null });
    if (version < catalog.version)
      await peers.callLeader(shard, copyCatalog, { catalog: catalog.current });
  }

  async #adopt(catalog: unknown) {
    const { coordinator } = this.#node;
    if (catalog !== null) {
      if (!isStoredCatalog(catalog)) throw new Error('the catalog is malformed');
      await coordinator.commit(catalogCopyFrame.of({ catalog }));
    }
    return { version: coordinator.stateMachine.catalog.version };
  }
}
