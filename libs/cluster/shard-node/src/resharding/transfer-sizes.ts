import { allShards, slotCountOf } from '@kiwi/sharding';
import type { HeavySlot, ReshardTransfer, Transfer } from '@kiwi/sharding';
import type { Survey, SurveyRequest } from '../control/resharding-messages.ts';

/** Asks the leader of a shard. */
export type Surveyor = (shard: number, request: SurveyRequest) => Promise<Survey>;

/** A cautious guess of the rate at which a heavy slot is copied. */
const copiedBytesPerMs = 16 * 1024;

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

/** @param count the wanted number of shards. The heavy slots of the others must move. */
export function heavySlotsOf({ surveys }: SizedTransfers, count: number): HeavySlot[] {
  return surveys.flatMap((answer, shard) =>
    (answer instanceof Error ? [] : answer.heavy).map(({ slot, bytes }) => {
      const pauseMs = shard < count ? null : Math.round(bytes / copiedBytesPerMs);
      return { slot, shard, bytes, pause_ms: pauseMs };
    }),
  );
}
