import type { CheckpointMeta } from '@kiwi/checkpoint';
import { foundingOwnership } from '@kiwi/sharding';
import type { Ages } from '../plan/ages.ts';
import type { Plan } from '../plan/plan.ts';

/** What the members of a Raft group must agree on, beside their checkpoint. */
export interface AgedGroup {
  readonly shard: number;
  readonly members: readonly number[];
  /** That of the next process of each member. */
  readonly incarnation: number;
}

/** The replicated state of a new cluster, with the counters of an old one. */
export function agedMeta(
  meta: CheckpointMeta,
  group: AgedGroup,
  plan: Plan,
  ages: Ages,
): CheckpointMeta {
  const { members, incarnation } = group;
  const { batchSequence: sequence, loggedSerial: serial, definitionVersion: version } = ages;
  return {
    ...meta,
    ...(sequence > 0 && { origins: members.map((node) => ({ node, incarnation, sequence })) }),
    ...(serial > 0 && {
      taken: { serial, pops: [] },
      receipts: { senders: [['gone', [1, serial, 0]]], dropped: [0, 0, 0] },
    }),
    ...(version > 0 && {
      libraryChanges: { version, floor: version, serials: [] },
      feedCatalog: { version, serials: [] },
      catalog: { version, indexes: [], aliases: [] },
    }),
    ...(plan.shards > 1 && plan.resharding !== null && resharded(group, plan.shards, ages)),
  };
}

/** The shards have changed often, and are now as they were founded. */
function resharded({ shard }: AgedGroup, count: number, ages: Ages): Partial<CheckpointMeta> {
  const { slotEpoch: epoch, reshardingSerial: serial, generation } = ages;
  const { slots } = foundingOwnership({ index: shard, count }, []);
  const idle = { outgoing: null, incoming: null, heldUntilMs: 0 };
  const lists = { changes: [], follows: [], strays: [], returned: [] };
  return {
    ...(epoch > 0 && { slots: { epoch, floor: epoch, slots, count, ...idle, ...lists } }),
    ...(serial > 0 && { resharding: { serial, takesSlots: false, plan: null } }),
    ...(generation > 0 && shard === 0 && { groups: { generation, original: count, later: [] } }),
  };
}
