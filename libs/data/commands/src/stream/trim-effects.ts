import { compareStreamIds, formatStreamId } from '@kiwi/datatypes';
import type { StreamValue } from '@kiwi/datatypes';
import type { References } from './references.ts';

/** What trimming with DELREF or ACKED did, as commands of Redis 7.0. */
export function trimEffects(
  key: string,
  stream: StreamValue,
  references: References,
): (readonly string[])[] {
  const { length, firstId, lastId, maxDeletedId } = stream;
  const { taken } = references;
  const effects = references.effects(key);
  const inner = length === 0 ? [] : taken.filter((id) => compareStreamIds(id, firstId) > 0);
  if (inner.length < taken.length) {
    effects.push(['XTRIM', key, 'MAXLEN', '=', String(length + inner.length)]);
  }
  if (inner.length === 0) return effects;
  // Unlike trimming, XDEL raises the highest deleted id. XSETID sets it back, except to 0-0.
  effects.push(['XDEL', key, ...inner.map(formatStreamId)]);
  effects.push([
    'XSETID',
    key,
    formatStreamId(lastId),
    'MAXDELETEDID',
    formatStreamId(maxDeletedId),
  ]);
  return effects;
}
