// The stored form of a checkpoint's metadata. A field may be missing if it is empty or new.
import * as v from 'valibot';
import { databaseCount, feedEvents } from '@kiwi/keyspace';
import type { StoredFeeds } from '@kiwi/keyspace';
import { areSlotRanges } from '@kiwi/sharding';
import {
  areStoredSubscribers,
  isStoredCatalog,
  planPhases,
  scriptKinds,
  uploadBytesMax,
} from '@kiwi/state-machine';
import type { StoredSlots, StoredWaiter, StoredWatchedKey, Taken } from '@kiwi/state-machine';

const anything = v.any();

/** Returns the value itself, with all its fields. Other schemas copy those that they know. */
function kept<Value>(schema: v.GenericSchema<Value>): v.GenericSchema<Value> {
  return v.lazy((value) => (v.is(schema, value) ? anything : schema));
}

/** Copies no list. `v.array` runs only after a fault, to find its path. */
function listOf<Item>(item: v.GenericSchema<Item>): v.GenericSchema<readonly Item[]> {
  const fits = (one: unknown) => v.is(item, one);
  return v.lazy((list) => (Array.isArray(list) && list.every(fits) ? anything : v.array(item)));
}

/** The encoder leaves out a part that is null. */
const orNull = <Schema extends v.GenericSchema>(schema: Schema) => v.nullish(schema, null);

/** For a type that has its own check, because not only checkpoints hold it. */
const checkedBy = <Value>(guard: (value: unknown) => value is Value) => v.custom<Value>(guard);

const isIndex = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0;
const isText = (value: unknown) => typeof value === 'string';
const areTexts = (list: unknown) => Array.isArray(list) && list.every(isText);

const index = v.custom<number>(isIndex);
const texts = v.custom<readonly string[]>(areTexts);
const text = v.string();
const flag = v.boolean();
const database = v.pipe(index, v.maxValue(databaseCount - 1));
const anyList = v.custom<readonly unknown[]>(Array.isArray);
const fourIndexes = v.strictTuple([index, index, index, index]);

const reservation = v.object({
  key: text,
  group: text,
  count: index,
  isLast: v.optional(flag),
  copy: v.optional(v.object({ deadlineMs: index, commands: listOf(texts) })),
});

// A schema for each field would nearly double the time for large lists of the next four rows.
const isWatchedKey = (key: unknown) =>
  Array.isArray(key) && isIndex(key[0]) && isText(key[1]) && typeof key[2] === 'boolean';

const watch = v.custom<[number, number, number, boolean, readonly StoredWatchedKey[]]>((row) => {
  const [node, incarnation, watcher, broken, keys] = Array.isArray(row) ? row : [];
  const hasKeys = Array.isArray(keys) && keys.every(isWatchedKey);
  return [node, incarnation, watcher].every(isIndex) && typeof broken === 'boolean' && hasKeys;
});

type WaiterDetails = Pick<StoredWaiter, 'name' | 'forwarder' | 'reservation' | 'seenMs'>;
type Texts = readonly string[];

const waiter = v.custom<[number, number, number, number, Texts, Texts, WaiterDetails?]>((row) => {
  const [node, incarnation, id, db, keys, args, details = {}] = Array.isArray(row) ? row : [];
  if (typeof details !== 'object' || details === null) return false;
  const { name = '', forwarder = 0, seenMs = 0, reservation: held } = details as WaiterDetails;
  return (
    [node, incarnation, id, db, forwarder, seenMs].every(isIndex) &&
    areTexts(keys) &&
    areTexts(args) &&
    isText(name) &&
    (held === undefined || v.is(reservation, held))
  );
});

const pop = v.custom<Taken>((row) => {
  const { node, incarnation, forwarder, serial, db, name, putBack } = (row ?? {}) as Taken;
  return (
    [node, incarnation, forwarder, serial, db].every(isIndex) && isText(name) && areTexts(putBack)
  );
});

const script = v.custom<[source: string, kind: (typeof scriptKinds)[number]]>(
  (row) => Array.isArray(row) && isText(row[0]) && scriptKinds.some((kind) => kind === row[1]),
);

const upload = v.pipe(
  v.tuple([index, index, index, v.pipe(index, v.maxValue(uploadBytesMax)), index]),
  v.check(([, , , totalBytes, receivedBytes]) => receivedBytes <= totalBytes),
);

const reservedKey = v.object({
  key: text,
  ...v.entriesFromList(['db', 'formerBytes', 'bytes', 'totalBytes'], index),
});

const room = v.object({
  ...v.entriesFromList(['sharedBytes', 'commandBytes', 'totalBytes', 'unnamedBytes'], index),
  keys: listOf(reservedKey),
});

const finite = v.pipe(v.number(), v.finite());
const receipt = v.strictTuple([finite, finite, finite]);
const serials = listOf(v.tuple([text, index]));

const revocations = v.object({
  version: index,
  floor: index,
  users: listOf(v.object({ name: text, rights: index, login: index, deletion: index })),
});

const feed = v.object({
  definition: v.object({
    name: text,
    db: database,
    prefix: text,
    events: listOf(v.picklist(feedEvents)),
    ...v.entriesFromList(['valueBytesMax', 'bytesMax', 'ageMaxSeconds', 'ttlSeconds'], index),
  }),
  part: v.nullable(index),
  segments: listOf(fourIndexes),
  renewedMs: v.number(),
});

const feeds = v.object({
  clock: v.strictTuple([index, index]),
  feeds: listOf(feed),
  mark: v.optional(index),
  roomBytes: v.optional(index),
}) as v.GenericSchema<StoredFeeds>;

const move = v.nullable(v.custom((range) => areSlotRanges([range])));

const slots = v.object({
  ...v.entriesFromList(['epoch', 'count', 'floor'], index),
  ...v.entriesFromList(['changes', 'follows', 'strays', 'returned'], anyList),
  slots: checkedBy(areSlotRanges),
  outgoing: move,
  incoming: move,
  heldUntilMs: v.number(),
  holds: v.nullish(anyList),
}) as v.GenericSchema<StoredSlots>;

const positive = v.pipe(index, v.minValue(1));

const groups = v.object({
  generation: positive,
  original: positive,
  later: listOf(v.object({ generation: positive, founders: listOf(positive) })),
});

const plan = v.object({
  ...v.entriesFromList(['id', 'from', 'to', 'slots', 'keys', 'bytes'], finite),
  ...v.entriesFromList(['startedMs', 'phaseMs', 'movingMs'], finite),
  phase: v.picklist(planPhases),
  allowsPause: flag,
  heavy: checkedBy(areSlotRanges),
});

const resharding = v.object({
  serial: v.pipe(v.number(), v.safeInteger()),
  takesSlots: flag,
  plan: v.nullable(plan),
});

const following = v.object({
  host: text,
  port: index,
  link: text,
  isLinked: flag,
  fault: text,
  data: v.picklist(['none', 'partial', 'complete']),
  replicationId: text,
  offset: index,
  database: index,
  heardMs: index,
  loss: v.optional(v.object({ reason: text, isHalted: flag })),
  leftOut: v.optional(listOf(v.tuple([database, v.nullable(text), text]))),
});

export const metaSchema = v.object({
  release: text,
  index,
  term: index,
  membership: v.object({ index, data: text }),
  origins: listOf(v.tuple([index, index, index])),
  watches: listOf(watch),
  waiters: listOf(waiter),
  subscribers: v.optional(checkedBy(areStoredSubscribers), []),
  takenSerial: v.optional(index),
  taken: v.optional(listOf(pop)),
  uploads: v.nullish(listOf(upload), []),
  scripts: v.optional(listOf(script), []),
  users: v.optional(listOf(v.object({ name: text, rules: texts, selectors: listOf(texts) })), []),
  parameters: v.optional(listOf(v.object({ name: text, value: v.nullable(text) })), []),
  clusterId: v.optional(text, ''),
  pinnedDatabases: v.optional(listOf(database), []),
  pinChange: orNull(v.object({ serial: index, wanted: orNull(listOf(database)) })),
  slots: orNull(kept(slots)),
  microsecond: v.optional(v.pipe(index, v.maxValue(1000)), 0),
  lineage: v.optional(listOf(fourIndexes), []),
  skipped: v.optional(texts, []),
  groups: orNull(kept(groups)),
  room: orNull(kept(room)),
  effects: orNull(v.object({ id: text, offset: index, endsMs: v.number() })),
  following: orNull(following),
  resharding: orNull(kept(resharding)),
  receipts: orNull(kept(v.object({ senders: listOf(v.tuple([text, receipt])), dropped: receipt }))),
  revocations: orNull(kept(revocations)),
  libraryChanges: orNull(kept(v.object({ version: index, floor: index, serials }))),
  feedCatalog: orNull(kept(v.object({ version: index, serials }))),
  feeds: orNull(kept(feeds)),
  catalog: orNull(checkedBy(isStoredCatalog)),
});
