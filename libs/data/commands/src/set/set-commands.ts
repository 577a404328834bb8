import type { DataCommand } from '../table/command.ts';
import { sadd, smove, spop, srandmember, srem } from './set-writes.ts';
import { sdiff, sdiffstore, sinter, sinterstore, sunion, sunionstore } from './set-algebra.ts';
import { sdiffcard, sintercard, sunioncard } from './set-cardinalities.ts';
import { scard, sismember, smembers, smismember, sscan } from './set-reads.ts';

/** The commands of Redis's group "set". */
export const setCommands: readonly DataCommand[] = [
  sadd,
  scard,
  sdiff,
  sdiffcard,
  sdiffstore,
  sinter,
  sintercard,
  sinterstore,
  sismember,
  smembers,
  smismember,
  smove,
  spop,
  srandmember,
  srem,
  sscan,
  sunion,
  sunioncard,
  sunionstore,
];
