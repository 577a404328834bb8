// The replicated state of clients' commands: watches, waits, uploads, retries and their memory.
import { areStoredSubscribers, uploadBytesMax } from '@kiwi/state-machine';
import type {
  BatchOrigin,
  Reservation,
  StoredCapacity,
  StoredReceipts,
  StoredState,
  StoredTaken,
  StoredWaiter,
  StoredWatch,
  StoredWatchedKey,
  Taken,
} from '@kiwi/state-machine';
import type { UploadHead } from '../upload-pages.ts';
import { areTexts, corrupt, isIndex, isObject, itemsOf } from './json-checks.ts';

export function decodeSubscribers(value: unknown = []): StoredState['subscribers'] {
  if (areStoredSubscribers(value)) return value;
  throw corrupt('has no valid counts of subscribers');
}

export function decodeCapacity(value: unknown): StoredCapacity | null {
  if (value === undefined) return null;
  const { sharedBytes, commandBytes, totalBytes, unnamedBytes, keys } = isObject(value)
    ? value
    : {};
  const isKey = (one: unknown) =>
    isObject(one) &&
    typeof one['key'] === 'string' &&
    ['db', 'formerBytes', 'bytes', 'totalBytes'].every((field) => isIndex(one[field]));
  const hasFigures = [sharedBytes, commandBytes, totalBytes, unnamedBytes].every(isIndex);
  if (hasFigures && Array.isArray(keys) && keys.every(isKey)) return value as StoredCapacity;
  throw corrupt('has no valid reservations of memory');
}

export function decodeReceipts(value: unknown): StoredReceipts | null {
  if (value === undefined) return null;
  const { senders, dropped } = isObject(value) ? value : {};
  const isReceipt = (one: unknown) =>
    Array.isArray(one) && one.length === 3 && one.every(Number.isFinite);
  const isSender = (one: unknown) =>
    Array.isArray(one) && typeof one[0] === 'string' && isReceipt(one[1]);
  if (!Array.isArray(senders) || !senders.every(isSender) || !isReceipt(dropped)) {
    throw corrupt('has no valid receipts');
  }
  return value as StoredReceipts;
}

export function decodeOrigin(value: unknown): BatchOrigin {
  const [node, incarnation, sequence] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(sequence)) throw corrupt('has no origin');
  return { node, incarnation, sequence };
}

export function decodeWatch(value: unknown): StoredWatch {
  const [node, incarnation, watcher, broken, keys] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(watcher)) throw corrupt('has no watcher');
  if (typeof broken !== 'boolean' || !Array.isArray(keys)) throw corrupt('has no watched keys');
  return { node, incarnation, watcher, broken, keys: keys.map(decodeWatchedKey) };
}

function decodeWatchedKey(value: unknown): StoredWatchedKey {
  const [db, key, wasVisible] = itemsOf(value);
  if (!isIndex(db) || typeof key !== 'string' || typeof wasVisible !== 'boolean') {
    throw corrupt('has no watched key');
  }
  return [db, key, wasVisible];
}

export function decodeWaiter(value: unknown): StoredWaiter {
  const [node, incarnation, id, db, keys, args, rest = {}] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(id)) throw corrupt('has no waiter');
  if (!isIndex(db) || !areTexts(keys) || !areTexts(args))
    throw corrupt('has no command that waits');
  if (!isObject(rest)) throw corrupt('has no waiter');
  const { name = '', forwarder = 0, reservation, seenMs } = rest;
  if (typeof name !== 'string' || !isIndex(forwarder)) throw corrupt('has no client that waits');
  if (seenMs !== undefined && !isIndex(seenMs)) throw corrupt('has no seen-time of a waiter');
  return {
    node,
    incarnation,
    id,
    db,
    keys,
    args,
    ...(name !== '' && { name, forwarder }),
    ...(reservation !== undefined && { reservation: decodeReservation(reservation) }),
    ...(seenMs !== undefined && { seenMs }),
  };
}

function decodeReservation(value: unknown): Reservation {
  const { key, group, count, isLast = false, copy } = isObject(value) ? value : {};
  const { deadlineMs, commands } = isObject(copy) ? copy : {};
  const isCopy = isIndex(deadlineMs) && Array.isArray(commands) && commands.every(areTexts);
  const isPlace =
    typeof key === 'string' && typeof group === 'string' && typeof isLast === 'boolean';
  if (isPlace && isIndex(count) && (copy === undefined || isCopy)) return value as Reservation;
  throw corrupt('has no reservation');
}

export function decodeTaken(serial: unknown, pops: unknown): StoredTaken | null {
  if (serial === undefined && pops === undefined) return null;
  const isPop = (pop: unknown): pop is Taken =>
    isObject(pop) &&
    ['node', 'incarnation', 'forwarder', 'serial', 'db'].every((field) => isIndex(pop[field])) &&
    typeof pop['name'] === 'string' &&
    areTexts(pop['putBack']);
  if (isIndex(serial) && Array.isArray(pops) && pops.every(isPop)) return { serial, pops };
  throw corrupt('has no valid list of taken elements');
}

export function decodeUpload(value: unknown): UploadHead {
  const [node, incarnation, upload, totalBytes, receivedBytes] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(upload)) throw corrupt('has no upload');
  if (!isIndex(totalBytes) || !isIndex(receivedBytes)) throw corrupt('has no length of an upload');
  if (totalBytes > uploadBytesMax || receivedBytes > totalBytes) {
    throw corrupt('has an upload that is too long');
  }
  return { node, incarnation, upload, totalBytes, receivedBytes };
}
