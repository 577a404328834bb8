import * as v from 'valibot';
import { User } from '@kiwi/access-control';
import type { StoredUser } from '@kiwi/access-control';
import { StorageError } from '@kiwi/kernel';
import { isLogFeature } from '@kiwi/state-machine';
import type { LogFeature, StoredWaiter } from '@kiwi/state-machine';
import { largeLists } from '../list-pages.ts';
import type { Lists } from '../list-pages.ts';
import type { CheckpointMeta, MetaRecord } from './checkpoint-meta.ts';
import {
  formatVersion,
  formatVersions,
  formatVersionWithFeatures,
  formatVersionWithPages,
  runAnother,
  withList,
} from './meta-format.ts';
import type { Fields } from './meta-format.ts';
import { metaSchema } from './meta-schema.ts';

type Stored = v.InferOutput<typeof metaSchema>;

/** These fields are the same in all formats. */
const headSchema = v.object({
  format: v.number(),
  release: v.fallback(v.string(), '(unknown)'),
});
const featuresSchema = v.object({ features: v.array(v.string()) });
const pagedSchema = v.object({ paged: v.array(v.picklist(largeLists)) });

/** @throws StorageError `KIWI_STORAGE_FORMAT` or `KIWI_CHECKPOINT_CORRUPT` */
export function decodeCheckpointMeta(bytes: Uint8Array): MetaRecord {
  let fields: Fields;
  try {
    fields = JSON.parse(Buffer.from(bytes).toString()) as Fields;
  } catch (cause) {
    throw corrupt('is not JSON', cause);
  }
  const { format, release } = parsed(headSchema, fields);
  if (!formatVersions.includes(format)) {
    throw new StorageError(
      'KIWI_STORAGE_FORMAT',
      `The checkpoint has format ${format}, this release reads formats ${formatVersion} to ${formatVersionWithPages}. ${runAnother(release)}`,
    );
  }
  const features = format < formatVersionWithFeatures ? [] : featuresOf(fields, release);
  const decoded = (all: Fields) => metaOf(parsed(metaSchema, all), features);
  const meta = decoded(fields);
  const paged = format === formatVersionWithPages ? parsed(pagedSchema, fields).paged : [];
  const withLists = (lists: Lists): CheckpointMeta =>
    lists.size === 0
      ? meta
      : decoded(lists.entries().reduce((all, list) => withList(all, ...list), fields));
  return { ...meta, paged, firstUsers: meta.users, withLists };
}

/** The error names the field, but not its value, which may be a user's data. */
function parsed<Value>(schema: v.GenericSchema<unknown, Value>, fields: Fields): Value {
  const { issues, output } = v.safeParse(schema, fields, { abortEarly: true });
  if (issues === undefined) return output;
  throw corrupt(`has no valid field ${v.getDotPath(issues[0]) ?? 'format'}`);
}

function metaOf(stored: Stored, features: readonly LogFeature[]): CheckpointMeta {
  const { index, term, membership, takenSerial: serial, taken: pops, ...rest } = stored;
  if ((serial === undefined) !== (pops === undefined))
    throw corrupt('has only one of the fields taken and takenSerial');
  return {
    ...rest,
    features,
    snapshot: {
      index,
      term,
      membership: { index: membership.index, data: Buffer.from(membership.data, 'base64') },
    },
    origins: rest.origins.map(([node, incarnation, sequence]) => ({ node, incarnation, sequence })),
    watches: rest.watches.map(([node, incarnation, watcher, broken, keys]) => {
      return { node, incarnation, watcher, broken, keys };
    }),
    waiters: rest.waiters.map(waiterOf),
    taken: serial === undefined || pops === undefined ? null : { serial, pops },
    uploads: rest.uploads.map(([node, incarnation, upload, totalBytes, receivedBytes]) => {
      return { node, incarnation, upload, totalBytes, receivedBytes };
    }),
    scripts: rest.scripts.map(([source, kind]) => ({ source, kind })),
    users: rest.users.map(checkedUser),
    lineage: rest.lineage.map(([term, id, firstIndex, lastIndex]) => {
      return { term, id, firstIndex, lastIndex };
    }),
  };
}

function waiterOf(row: Stored['waiters'][number]): StoredWaiter {
  const [node, incarnation, id, db, keys, args, details = {}] = row;
  const { name = '', forwarder = 0, reservation, seenMs } = details;
  return {
    node,
    incarnation,
    id,
    db,
    keys,
    args,
    ...(name !== '' && { name, forwarder }),
    ...(reservation !== undefined && { reservation }),
    ...(seenMs !== undefined && { seenMs }),
  };
}

function checkedUser({ name, rules, selectors }: StoredUser): StoredUser {
  const user = { name, rules, selectors };
  try {
    User.restore(user);
  } catch (cause) {
    throw corrupt('has a user with a wrong rule', cause);
  }
  return user;
}

function featuresOf(fields: Fields, release: string): LogFeature[] {
  return parsed(featuresSchema, fields).features.map((name) => {
    if (isLogFeature(name)) return name;
    throw new StorageError(
      'KIWI_STORAGE_FORMAT',
      `The checkpoint needs the log feature '${name}', which this release lacks. ${runAnother(release)}`,
    );
  });
}

function corrupt(what: string, cause?: unknown): StorageError {
  return new StorageError('KIWI_CHECKPOINT_CORRUPT', `The description of the checkpoint ${what}.`, {
    cause,
  });
}
