import { User } from '@kiwi/access-control';
import type { StoredUser } from '@kiwi/access-control';
import { boundedJson, StorageError } from '@kiwi/kernel';
import { databaseCount, feedEvents } from '@kiwi/keyspace';
import type { StoredFeeds } from '@kiwi/keyspace';
import type { SnapshotMeta } from '@kiwi/raft-core';
import { areSlotRanges } from '@kiwi/sharding';
import {
  areLoggedParameters,
  areStoredGroups,
  areStoredSubscribers,
  isLogFeature,
  isStoredCatalog,
  isStoredResharding,
  scriptKinds,
  uploadBytesMax,
} from '@kiwi/state-machine';
import type {
  BatchOrigin,
  LogFeature,
  Reservation,
  StoredEffectStream,
  StoredFollowing,
  StoredReceipts,
  StoredResharding,
  StoredCapacity,
  StoredScript,
  StoredSlots,
  StoredState,
  StoredTaken,
  StoredWaiter,
  StoredWatch,
  StoredWatchedKey,
  Taken,
} from '@kiwi/state-machine';
import { largeLists } from './list-pages.ts';
import type { LargeList, Lists } from './list-pages.ts';
import type { UploadHead } from './upload-pages.ts';

/** The version of this encoding. */
const formatVersion = 3;
/**
 * The version for checkpoints with users. Older releases refuse it, because they would serve the
 * data without passwords.
 */
const formatVersionWithUsers = 4;
/**
 * The version for checkpoints of a cluster that follows a Redis. Older releases refuse it, because
 * they would accept writes.
 */
const formatVersionWithFollowing = 5;
/**
 * The version for checkpoints with enabled log features. Older releases refuse it, because they
 * would apply the entries after it by other rules.
 */
const formatVersionWithFeatures = 6;
/**
 * The version for checkpoints with lists in pages. Older releases refuse it, because they would
 * load it without its users and scripts.
 */
const formatVersionWithPages = 7;
const formatVersions = [
  formatVersion,
  formatVersionWithUsers,
  formatVersionWithFollowing,
  formatVersionWithFeatures,
  formatVersionWithPages,
];

/** The longest record that the files of a checkpoint take, in every release. */
const recordBytesMax = 64 * 1024 * 1024;

/**
 * The metadata of a checkpoint: its position in the log, and replicated state that is not in keys.
 */
export interface CheckpointMeta extends Omit<StoredState, 'uploads'> {
  /** The release of Kiwi that wrote it, for messages of other releases. */
  readonly release: string;
  readonly snapshot: SnapshotMeta;
  readonly uploads: readonly UploadHead[];
}

/** What the meta record says without the pages. */
export interface MetaRecord extends Omit<CheckpointMeta, LargeList | 'feeds'> {
  /** The lists that are in pages. Here, `following.leftOut` and `slots.strays` are then empty. */
  readonly paged: readonly LargeList[];
  /** All users, or only `default` if they are in pages. It decides whether a client must log in. */
  readonly firstUsers: readonly StoredUser[];
  /** Returns the whole metadata. A paged list that is not given stays empty. */
  withLists(lists: Lists): CheckpointMeta;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the meta record, and the lists that must go into pages. Before the seventh revision, the
 * record has all that fits.
 */
export function encodeCheckpointMeta(meta: CheckpointMeta): { record: Uint8Array; lists: Lists } {
  let fields = fieldsOf(meta);
  const lists = new Map<LargeList, unknown>();
  const prefersPages = meta.features.includes('seventhRevision');
  const whole = prefersPages ? null : boundedJson(fields, recordBytesMax);
  if (whole !== null) return { record: whole, lists };
  for (const list of largeLists) {
    const items = list.split('.').reduce<unknown>((at, name) => isObject(at) && at[name], fields);
    if (!Array.isArray(items) || items.length === 0) continue;
    lists.set(list, items);
    const kept = list === 'users' ? meta.users.filter(({ name }) => name === 'default') : [];
    fields = withList(fields, list, kept);
  }
  const paged = {
    format: formatVersionWithPages,
    features: meta.features,
    paged: [...lists.keys()],
  };
  const record = boundedJson({ ...fields, ...(lists.size > 0 && paged) }, recordBytesMax);
  if (record !== null) return { record, lists };
  throw new StorageError(
    'KIWI_CHECKPOINT_LIMIT',
    `The description of the checkpoint has more than ${recordBytesMax} bytes.`,
  );
}

function withList(fields: Fields, list: LargeList, items: unknown): Fields {
  const [name = '', inner] = list.split('.');
  const value = inner === undefined ? items : { ...(fields[name] as Fields), [inner]: items };
  return { ...fields, [name]: value };
}

/** Most parts are left out while they are empty. */
function fieldsOf(meta: CheckpointMeta): Fields {
  const { index, term, membership } = meta.snapshot;
  const unlessEmpty = <Part extends { length: number }>(part: Part) =>
    part.length > 0 ? part : null;
  const uploads = meta.uploads.map(({ node, incarnation, upload, totalBytes, receivedBytes }) => [
    node,
    incarnation,
    upload,
    totalBytes,
    receivedBytes,
  ]);
  const fields: Record<keyof StoredState, unknown> & Record<string, unknown> = {
    // These two fields are the same in all versions.
    format: formatFor(meta),
    release: meta.release,
    index,
    term,
    membership: { index: membership.index, data: Buffer.from(membership.data).toString('base64') },
    origins: meta.origins.map(({ node, incarnation, sequence }) => [node, incarnation, sequence]),
    watches: meta.watches.map(({ node, incarnation, watcher, broken, keys }) => [
      node,
      incarnation,
      watcher,
      broken,
      keys,
    ]),
    waiters: meta.waiters.map(({ node, incarnation, id, db, keys, args, ...rest }) => [
      node,
      incarnation,
      id,
      db,
      keys,
      args,
      ...(Object.keys(rest).length > 0 ? [rest] : []),
    ]),
    subscribers: unlessEmpty(meta.subscribers),
    takenSerial: meta.taken?.serial,
    taken: meta.taken?.pops,
    uploads: unlessEmpty(uploads),
    scripts: meta.scripts.map(({ source, kind }) => [source, kind]),
    users: unlessEmpty(meta.users),
    parameters: unlessEmpty(meta.parameters),
    clusterId: unlessEmpty(meta.clusterId),
    pinnedDatabases: unlessEmpty(meta.pinnedDatabases),
    pinChange: meta.pinChange,
    slots: meta.slots,
    groups: meta.groups,
    room: meta.room,
    effects: meta.effects,
    following: meta.following,
    resharding: meta.resharding,
    receipts: meta.receipts,
    libraryChanges: meta.libraryChanges,
    feedCatalog: meta.feedCatalog,
    feeds: meta.feeds,
    catalog: meta.catalog,
    features: unlessEmpty(meta.features),
    microsecond: meta.microsecond > 0 ? meta.microsecond : null,
    lineage: unlessEmpty(
      meta.lineage.map(({ term, id, firstIndex, lastIndex }) => [term, id, firstIndex, lastIndex]),
    ),
    skipped: unlessEmpty(meta.skipped),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
}

function formatFor({ features, following, users }: CheckpointMeta): number {
  if (features.length > 0) return formatVersionWithFeatures;
  if (following !== null) return formatVersionWithFollowing;
  return users.length > 0 ? formatVersionWithUsers : formatVersion;
}

/** @throws StorageError `KIWI_STORAGE_FORMAT` or `KIWI_CHECKPOINT_CORRUPT` */
export function decodeCheckpointMeta(bytes: Uint8Array): MetaRecord {
  let value: unknown;
  try {
    value = JSON.parse(Buffer.from(bytes).toString());
  } catch (cause) {
    throw corrupt('is not JSON', cause);
  }
  const fields = isObject(value) ? value : {};
  const meta = decodeFields(fields);
  const paged = fields['format'] === formatVersionWithPages ? decodePaged(fields['paged']) : [];
  const withLists = (lists: Lists): CheckpointMeta =>
    lists.size === 0
      ? meta
      : decodeFields([...lists].reduce((all, list) => withList(all, ...list), fields));
  return { ...meta, paged, firstUsers: meta.users, withLists };
}

function decodePaged(value: unknown): readonly LargeList[] {
  const isList = (one: unknown): one is LargeList => largeLists.some((list) => list === one);
  if (Array.isArray(value) && value.every(isList)) return value;
  throw corrupt('does not say which lists are in pages');
}

function decodeFields(value: Fields): CheckpointMeta {
  const { format, release, index, term, membership, origins, watches, waiters } = value;
  if (typeof format !== 'number') throw corrupt('has no format');
  const { scripts = [], users = [], clusterId = '', following = null, skipped = [] } = value;
  if (!formatVersions.includes(format)) {
    throw new StorageError(
      'KIWI_STORAGE_FORMAT',
      `The checkpoint has format ${format}, this release reads formats ${formatVersion} to ${formatVersionWithPages}. ${runAnother(typeof release === 'string' ? release : '(unknown)')}`,
    );
  }
  if (typeof release !== 'string') throw corrupt('names no release');
  if (!isIndex(index) || !isIndex(term) || !isObject(membership)) throw corrupt('lacks a field');
  if (
    !Array.isArray(origins) ||
    !Array.isArray(watches) ||
    !Array.isArray(waiters) ||
    !Array.isArray(scripts) ||
    !Array.isArray(users)
  ) {
    throw corrupt('lacks a list');
  }
  const uploads = value['uploads'] ?? [];
  if (!Array.isArray(uploads)) throw corrupt('lacks a list');
  if (typeof clusterId !== 'string') throw corrupt('has no valid id of a cluster');
  if (!areTexts(skipped)) throw corrupt('has no valid skipped commands');
  const { index: membershipIndex, data } = membership;
  if (!isIndex(membershipIndex) || typeof data !== 'string') throw corrupt('has no membership');
  return {
    release,
    snapshot: {
      index,
      term,
      membership: { index: membershipIndex, data: Buffer.from(data, 'base64') },
    },
    origins: origins.map(decodeOrigin),
    watches: watches.map(decodeWatch),
    waiters: waiters.map(decodeWaiter),
    subscribers: decodeSubscribers(value['subscribers']),
    taken: decodeTaken(value['takenSerial'], value['taken']),
    uploads: uploads.map(decodeUpload),
    scripts: scripts.map(decodeScript),
    users: users.map(decodeUser),
    parameters: decodeParameters(value['parameters']),
    clusterId,
    pinnedDatabases: decodePinned(value['pinnedDatabases']),
    pinChange: decodePinChange(value['pinChange']),
    slots: decodeSlots(value['slots']),
    microsecond: decodeMicrosecond(value['microsecond']),
    lineage: decodeLineage(value['lineage']),
    skipped,
    groups: decodeGroups(value['groups']),
    room: decodeCapacity(value['room']),
    effects: decodeEffects(value['effects']),
    following: following === null ? null : decodeFollowing(following),
    resharding: decodeResharding(value['resharding']),
    receipts: decodeReceipts(value['receipts']),
    libraryChanges: decodeSerials(value, 'libraryChanges', ['version', 'floor']),
    feedCatalog: decodeSerials(value, 'feedCatalog', ['version']),
    feeds: decodeFeeds(value['feeds']),
    catalog: decodeCatalog(value['catalog']),
    features: format < formatVersionWithFeatures ? [] : decodeFeatures(value['features'], release),
  };
}

/** The advice for an unknown format. */
export function runAnother(release: string): string {
  return `Kiwi ${release} wrote it: run that release, or a newer one.`;
}

function decodeFeatures(value: unknown, release: string): LogFeature[] {
  if (!areTexts(value)) throw corrupt('has no log features');
  return value.map((name) => {
    if (isLogFeature(name)) return name;
    throw new StorageError(
      'KIWI_STORAGE_FORMAT',
      `The checkpoint needs the log feature '${name}', which this release lacks. ${runAnother(release)}`,
    );
  });
}

function decodeMicrosecond(value: unknown = 0): number {
  if (isIndex(value) && value <= 1000) return value;
  throw corrupt("has no valid microsecond of the log's clock");
}

function decodeLineage(value: unknown = []): StoredState['lineage'] {
  if (!Array.isArray(value) || !value.every((one) => areIndexes(one, 4)))
    throw corrupt('has no valid terms of the log');
  const rows = value as [number, number, number, number][];
  return rows.map(([term, id, firstIndex, lastIndex]) => ({ term, id, firstIndex, lastIndex }));
}

function decodePinned(value: unknown = []): readonly number[] {
  const isDatabase = (one: unknown): one is number => isIndex(one) && one < databaseCount;
  if (Array.isArray(value) && value.every(isDatabase)) return value;
  throw corrupt('has no valid pinned databases');
}

function decodeSlots(value: unknown): StoredSlots | null {
  if (value === undefined) return null;
  const { epoch, slots, count, floor, heldUntilMs, outgoing, incoming, ...lists } = isObject(value)
    ? value
    : {};
  const isValid =
    [epoch, count, floor].every(isIndex) &&
    typeof heldUntilMs === 'number' &&
    Array.isArray(lists['holds'] ?? []) &&
    areSlotRanges(slots) &&
    [outgoing, incoming].every((move) => move === null || areSlotRanges([move])) &&
    ['changes', 'follows', 'strays', 'returned'].every((name) => Array.isArray(lists[name]));
  if (isValid) return value as StoredSlots;
  throw corrupt('does not say which slots the shard owns');
}

function decodePinChange(value: unknown): StoredState['pinChange'] {
  if (value === undefined) return null;
  const { serial, wanted = null } = isObject(value) ? value : {};
  if (!isIndex(serial)) throw corrupt('has no valid change of the pinned databases');
  return { serial, wanted: wanted === null ? null : decodePinned(wanted) };
}

function decodeGroups(value: unknown): StoredState['groups'] {
  if (value === undefined) return null;
  if (areStoredGroups(value)) return value;
  throw corrupt('has no valid groups');
}

function decodeSubscribers(value: unknown = []): StoredState['subscribers'] {
  if (areStoredSubscribers(value)) return value;
  throw corrupt('has no valid counts of subscribers');
}

function decodeParameters(value: unknown = []): StoredState['parameters'] {
  if (areLoggedParameters(value)) return value;
  throw corrupt('has no valid parameters');
}

function decodeCapacity(value: unknown): StoredCapacity | null {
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

function decodeResharding(value: unknown): StoredResharding | null {
  if (value === undefined) return null;
  if (isStoredResharding(value)) return value;
  throw corrupt('has no valid change of shards');
}

function decodeCatalog(value: unknown): StoredState['catalog'] {
  if (value === undefined) return null;
  if (isStoredCatalog(value)) return value;
  throw corrupt('has no valid definitions of indexes');
}

function decodeReceipts(value: unknown): StoredReceipts | null {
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

function decodeSerials<Name extends 'libraryChanges' | 'feedCatalog'>(
  meta: Fields,
  name: Name,
  numbers: readonly string[],
): StoredState[Name] | null {
  const value = meta[name];
  if (value === undefined) return null;
  const { serials, ...others } = isObject(value) ? value : {};
  const isSerial = (one: unknown) =>
    Array.isArray(one) && typeof one[0] === 'string' && isIndex(one[1]);
  if (
    Array.isArray(serials) &&
    serials.every(isSerial) &&
    numbers.every((one) => isIndex(others[one]))
  )
    return value as StoredState[Name];
  throw corrupt(`has no valid ${name}`);
}

function decodeFeeds(value: unknown): StoredFeeds | null {
  if (value === undefined) return null;
  const { clock, feeds, mark = 0, roomBytes = 0 } = isObject(value) ? value : {};
  if (
    areIndexes(clock, 2) &&
    [mark, roomBytes].every(isIndex) &&
    Array.isArray(feeds) &&
    feeds.every(isFeed)
  )
    return value as StoredFeeds;
  throw corrupt('has no valid feeds');
}

function isFeed(value: unknown): boolean {
  const { definition, part, segments, renewedMs } = isObject(value) ? value : {};
  const { name, db, prefix, events, ...limits } = isObject(definition) ? definition : {};
  return (
    areTexts([name, prefix]) &&
    isIndex(db) &&
    db < databaseCount &&
    areTexts(events) &&
    events.every((event) => feedEvents.some((known) => known === event)) &&
    areIndexes(Object.values(limits), 4) &&
    typeof renewedMs === 'number' &&
    (part === null || isIndex(part)) &&
    Array.isArray(segments) &&
    segments.every((segment) => areIndexes(segment, 4))
  );
}

function areIndexes(value: unknown, length: number): boolean {
  return Array.isArray(value) && value.length === length && value.every(isIndex);
}

function decodeEffects(value: unknown): StoredEffectStream | null {
  if (value === undefined) return null;
  const { id, offset, endsMs } = isObject(value) ? value : {};
  if (typeof id !== 'string' || !isIndex(offset) || typeof endsMs !== 'number') {
    throw corrupt('has no valid stream of effects');
  }
  return { id, offset, endsMs };
}

function decodeOrigin(value: unknown): BatchOrigin {
  const [node, incarnation, sequence] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(sequence)) throw corrupt('has no origin');
  return { node, incarnation, sequence };
}

function decodeWatch(value: unknown): StoredWatch {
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

function decodeWaiter(value: unknown): StoredWaiter {
  const [node, incarnation, id, db, keys, args, rest = {}] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(id)) throw corrupt('has no waiter');
  if (!isIndex(db) || !areTexts(keys) || !areTexts(args))
    throw corrupt('has no command that waits');
  if (!isObject(rest)) throw corrupt('has no waiter');
  const { name = '', forwarder = 0, reservation } = rest;
  if (typeof name !== 'string' || !isIndex(forwarder)) throw corrupt('has no client that waits');
  return {
    node,
    incarnation,
    id,
    db,
    keys,
    args,
    ...(name !== '' && { name, forwarder }),
    ...(reservation !== undefined && { reservation: decodeReservation(reservation) }),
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

function decodeTaken(serial: unknown, pops: unknown): StoredTaken | null {
  if (serial === undefined && pops === undefined) return null;
  const isPop = (pop: unknown): pop is Taken =>
    isObject(pop) &&
    ['node', 'incarnation', 'forwarder', 'serial', 'db'].every((field) => isIndex(pop[field])) &&
    typeof pop['name'] === 'string' &&
    areTexts(pop['putBack']);
  if (isIndex(serial) && Array.isArray(pops) && pops.every(isPop)) return { serial, pops };
  throw corrupt('has no valid list of taken elements');
}

function decodeUpload(value: unknown): UploadHead {
  const [node, incarnation, upload, totalBytes, receivedBytes] = itemsOf(value);
  if (!isIndex(node) || !isIndex(incarnation) || !isIndex(upload)) throw corrupt('has no upload');
  if (!isIndex(totalBytes) || !isIndex(receivedBytes)) throw corrupt('has no length of an upload');
  if (totalBytes > uploadBytesMax || receivedBytes > totalBytes) {
    throw corrupt('has an upload that is too long');
  }
  return { node, incarnation, upload, totalBytes, receivedBytes };
}

function decodeScript(value: unknown): StoredScript {
  const [source, name] = itemsOf(value);
  const kind = scriptKinds.find((one) => one === name);
  if (typeof source !== 'string' || kind === undefined) throw corrupt('has no script');
  return { source, kind };
}

function decodeUser(value: unknown): StoredUser {
  const { name, rules, selectors } = isObject(value) ? value : {};
  if (typeof name !== 'string' || !areTexts(rules)) throw corrupt('has no user');
  if (!Array.isArray(selectors) || !selectors.every(areTexts)) throw corrupt('has no selectors');
  const user = { name, rules, selectors };
  try {
    User.restore(user);
  } catch (cause) {
    throw corrupt('has a user with a wrong rule', cause);
  }
  return user;
}

function decodeFollowing(value: unknown): StoredFollowing {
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

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function areTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function isIndex(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function corrupt(what: string, cause?: unknown): StorageError {
  return new StorageError('KIWI_CHECKPOINT_CORRUPT', `The description of the checkpoint ${what}.`, {
    cause,
  });
}
