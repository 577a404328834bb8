// The state of replication to and from Redis.
import { databaseCount } from '@kiwi/keyspace';
import type { StoredEffectStream, StoredFollowing } from '@kiwi/state-machine';
import { areTexts, corrupt, isIndex, isObject, itemsOf } from './json-checks.ts';

export function decodeEffects(value: unknown): StoredEffectStream | null {
  if (value === undefined) return null;
  const { id, offset, endsMs } = isObject(value) ? value : {};
  if (typeof id !== 'string' || !isIndex(offset) || typeof endsMs !== 'number') {
    throw corrupt('has no valid stream of effects');
  }
  return { id, offset, endsMs };
}

export function decodeFollowing(value: unknown): StoredFollowing {
  const { host, port, link, isLinked, fault, data, ...position } = isObject(value) ? value : {};
  const { replicationId, offset, database, heardMs, loss, leftOut } = position;
  const texts = [host, link, fault, replicationId];
  const extent = (['none', 'partial', 'complete'] as const).find((one) => one === data);
  if (!areTexts(texts) || typeof isLinked !== 'boolean' || extent === undefined) {
    throw corrupt('has no Redis that the cluster follows');
  }
  if (!isIndex(port) || !isIndex(offset) || !isIndex(database) || !isIndex(heardMs)) {
    throw corrupt('has no position in the data of the Redis that the cluster follows');
  }
  const [hostName = '', linkId = '', reason = '', id = ''] = texts;
  return {
    host: hostName,
    port,
    link: linkId,
    isLinked,
    fault: reason,
    data: extent,
    replicationId: id,
    offset,
    database,
    heardMs,
    ...(loss !== undefined && { loss: decodeLoss(loss) }),
    ...(leftOut !== undefined && { leftOut: decodeLeftOut(leftOut) }),
  };
}

function decodeLeftOut(value: unknown): NonNullable<StoredFollowing['leftOut']> {
  const fault = () => corrupt('has no list of the keys that were left out');
  if (!Array.isArray(value)) throw fault();
  return value.map((entry: unknown) => {
    const [db, key, what] = itemsOf(entry);
    const isKey = key === null || typeof key === 'string';
    if (!isIndex(db) || db >= databaseCount || !isKey || typeof what !== 'string') throw fault();
    return [db, key, what] as const;
  });
}

function decodeLoss(value: unknown): NonNullable<StoredFollowing['loss']> {
  const { reason, isHalted } = isObject(value) ? value : {};
  if (typeof reason === 'string' && typeof isHalted === 'boolean') return { reason, isHalted };
  throw corrupt('has no fault of the Redis that the cluster follows');
}
