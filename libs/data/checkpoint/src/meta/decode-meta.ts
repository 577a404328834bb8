import { StorageError } from '@kiwi/kernel';
import { isLogFeature } from '@kiwi/state-machine';
import type { LogFeature, StoredState } from '@kiwi/state-machine';
import { largeLists } from '../list-pages.ts';
import type { LargeList, Lists } from '../list-pages.ts';
import type { CheckpointMeta, MetaRecord } from './checkpoint-meta.ts';
import {
  decodeCapacity,
  decodeOrigin,
  decodeReceipts,
  decodeSubscribers,
  decodeTaken,
  decodeUpload,
  decodeWaiter,
  decodeWatch,
} from './decode-clients.ts';
import {
  decodeCatalog,
  decodeFeeds,
  decodeParameters,
  decodeScript,
  decodeRevocations,
  decodeSerials,
  decodeUser,
} from './decode-definitions.ts';
import { decodeEffects, decodeFollowing } from './decode-replication.ts';
import {
  decodeGroups,
  decodePinChange,
  decodePinned,
  decodeResharding,
  decodeSlots,
} from './decode-shards.ts';
import { areIndexes, areTexts, corrupt, isIndex, isObject } from './json-checks.ts';
import {
  formatVersion,
  formatVersions,
  formatVersionWithFeatures,
  formatVersionWithPages,
  runAnother,
  withList,
} from './meta-format.ts';
import type { Fields } from './meta-format.ts';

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
    revocations: decodeRevocations(value['revocations']),
    libraryChanges: decodeSerials(value, 'libraryChanges', ['version', 'floor']),
    feedCatalog: decodeSerials(value, 'feedCatalog', ['version']),
    feeds: decodeFeeds(value['feeds']),
    catalog: decodeCatalog(value['catalog']),
    features: format < formatVersionWithFeatures ? [] : decodeFeatures(value['features'], release),
  };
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
