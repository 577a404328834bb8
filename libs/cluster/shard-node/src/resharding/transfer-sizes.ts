import { allShards, slotCountOf } from '@kiwi/sharding';
import type { ReshardTransfer, Transfer } from '@kiwi/sharding';
import type { Survey, SurveyRequest } from './resharding-calls.ts';

/** Asks the leader of a shard. */
export type Surveyor = (shard: number, request: SurveyRequest) => Promise<Survey>;

export interface SizedTransfers {
  /** Those of a shard that has not answered have no keys. */
  readonly transfers: readonly ReshardTransfer[];
  /** By shard. An error stands for one that has not answered. */
  readonly surveys: readonly (Survey | Error)[];
}

/** Asks each of `count` shards for the size of what it has to give. */
export async function sizeTransfers(
  survey: Surveyor,
  count: number,
  planned: readonly Transfer[],
  isExact: boolean,
): Promise<SizedTransfers> {
  const givenBy = (shard: number) => planned.filter(({ from }) => from === shard);
  const ask = (shard: number) => {
    const sets = givenBy(shard).map(({ slots }) => ({ ranges: slots }));
    return survey(shard, { sets, isExact }).catch((error: Error) => error);
  };
  const surveys = await Promise.all(allShards(count).map(ask));
  const transfers = surveys.flatMap((answer, shard) =>
    givenBy(shard).map(({ from, to, slots: ranges }, i) => {
      const { keys = 0, bytes = 0 } = (answer instanceof Error ? null : answer.sizes[i]) ?? {};
      return { from, to, ranges, slots: slotCountOf(ranges), keys, bytes };
    }),
  );
  return { transfers, surveys };
}
