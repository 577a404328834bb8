import type { DataCommand } from '../table/command.ts';
import { dbsize, flushall, flushdb, swapdb } from './databases.ts';
import {
  expire,
  expireat,
  expiretime,
  persist,
  pexpire,
  pexpireat,
  pexpiretime,
  pttl,
  ttl,
} from './expiry/expire-and-ttl.ts';
import { keys, randomkey, scan } from './iteration/scan.ts';
import { copy, move, rename, renamenx } from './keys/rename-and-copy.ts';
import { del, exists, touch, type, unlink } from './keys/exists-and-del.ts';
import { object } from './object/object.ts';
import { fromKey, fromPayload, sparingFeedNames } from './reserved-names.ts';
import { dump, restore } from './serialization/restore.ts';
import { sort, sortRo } from './sort/sort.ts';

/**
 * The commands that work on keys of any type, and the commands of Redis's group "server" that work
 * on whole databases.
 */
export const genericCommands: readonly DataCommand[] = [
  sparingFeedNames(copy, fromKey),
  dbsize,
  del,
  dump,
  exists,
  expire,
  expireat,
  expiretime,
  flushall,
  flushdb,
  keys,
  move,
  object,
  persist,
  pexpire,
  pexpireat,
  pexpiretime,
  pttl,
  randomkey,
  sparingFeedNames(rename, fromKey),
  sparingFeedNames(renamenx, fromKey),
  sparingFeedNames(restore, fromPayload),
  scan,
  sort,
  sortRo,
  swapdb,
  touch,
  ttl,
  type,
  unlink,
];
