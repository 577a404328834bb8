import { boundedJson, StorageError } from '@kiwi/kernel';
import type { StoredState } from '@kiwi/state-machine';
import { largeLists } from '../list-pages.ts';
import type { LargeList, Lists } from '../list-pages.ts';
import type { CheckpointMeta } from './checkpoint-meta.ts';
import { formatFor, formatVersionWithPages, withList } from './meta-format.ts';
import type { Fields } from './meta-format.ts';

/** The longest record that the files of a checkpoint take, in every release. */
const recordBytesMax = 64 * 1024 * 1024;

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
    const items = list
      .split('.')
      .reduce<unknown>((at, name) => (at as Fields | undefined)?.[name], fields);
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
    revocations: meta.revocations,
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
