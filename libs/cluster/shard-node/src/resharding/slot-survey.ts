import { pause, sumOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { measureSlots, prefetchSlots, slotBytes } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { SlotRange } from '@kiwi/sharding';
import { keyWeightBytes, weightOf } from '../moving/move-pause.ts';
import type { SlotsSize } from '../moving/move-pause.ts';
import type { Survey, SurveyRequest } from './resharding-calls.ts';

/** Clients wait for one step. */
const stepKeysMax = 8_192;
/** The slots that an exact survey has not reached by then count with the average size. */
export const exactSurveyMs = 5_000;

/** Measures slots in the keyspace of this member, between the work for its clients. */
export async function surveySlots(
  keyspace: Keyspace,
  { sets, isExact }: SurveyRequest,
  heavyBytes: number,
  clock: Clock,
): Promise<Survey> {
  const total = sizeOf(keyspace);
  // A slot's keys include the tokens of ONCE, which the total leaves out.
  const slotKeys = sumOf(keyspace.moving.movedDatabases, ({ contents }) => contents.counts.keys);
  const averageBytes = total.bytes / Math.max(1, slotKeys);
  const endMs = clock.now() + (isExact ? exactSurveyMs : 0);
  const sizes: SlotsSize[] = [];
  const heavy: Survey['heavy'][number][] = [];
  const unreached: number[] = [];
  for (const { ranges } of sets) {
    let keys = 0;
    let bytes = 0;
    for (const { first, last } of ranges) {
      let slot = first;
      while (slot <= last && clock.now() < endMs) {
        const step = await measureStep(keyspace, { first: slot, last }, heavyBytes);
        // Only a step of one slot exceeds its limit.
        if (weightOf(step) > heavyBytes) heavy.push({ slot, keys: step.keys, bytes: step.bytes });
        keys = keys + step.keys;
        bytes = bytes + step.bytes;
        slot = step.last + 1;
        await pause(clock, 0);
      }
      const unseen = keysIn(keyspace, { first: slot, last });
      keys += unseen;
      bytes += Math.round(unseen * averageBytes);
      while (isExact && slot <= last) unreached.push(slot++);
    }
    sizes.push({ keys, bytes });
  }
  const estimates = unreached.length === 0 ? [] : slotBytes(keyspace, unreached);
  for (const [i, bytes] of estimates.entries()) {
    const slot = unreached[i] as number;
    const keys = keysIn(keyspace, { first: slot, last: slot });
    if (weightOf({ keys, bytes }) > heavyBytes) heavy.push({ slot, keys, bytes });
  }
  return { total, sizes, heavy };
}

/** The size of all databases of the clients. */
export function sizeOf(keyspace: Keyspace): SlotsSize {
  const keys = keyspace.databases.reduce((sum, { contents }) => sum + contents.counts.keys, 0);
  return { keys, bytes: Math.max(0, Math.round(keyspace.contentBytes)) };
}

async function measureStep(keyspace: Keyspace, { first, last }: SlotRange, heavyBytes: number) {
  let end = first;
  for (let keys = 0; end < last; end++) {
    keys += keysIn(keyspace, { first: end, last: end });
    if (keys >= stepKeysMax) break;
  }
  await prefetchSlots(keyspace, { first, last: end });
  const bytesMax = heavyBytes / 2;
  return measureSlots(keyspace, first, end, { keysMax: bytesMax / keyWeightBytes, bytesMax });
}

function keysIn(keyspace: Keyspace, { first, last }: SlotRange): number {
  let keys = 0;
  for (const { contents } of keyspace.moving.movedDatabases) {
    if (contents.counts.keys === 0) continue;
    for (let slot = first; slot <= last; slot++) keys += contents.counts.inSlot(slot);
  }
  return keys;
}
