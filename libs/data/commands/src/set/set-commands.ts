import type { DataCommand } from '../table/command.ts';
import { sadd, smove, spop, srandmember, srem } from './set-writes.ts';
import {
  sdiff,
  sdiffstore,
  sinter,
  sintercard,
  sinterstore,
  sunion,
  sunionstore,
} from './set-algebra.ts';
import { scard, sismember, smembers, smismember, sscan } from './set-reads.ts';

/** The commands of Redis's group "set". */
export const setCommands: readonly DataCommand[] = [
  sadd,
  scard,
  sdiff,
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
  sunionstore,
];
