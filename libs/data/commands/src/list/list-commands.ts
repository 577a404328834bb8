import type { DataCommand } from '../table/command.ts';
import { linsert } from './linsert.ts';
import { lrem } from './lrem.ts';
import { lset } from './lset.ts';
import { ltrim } from './ltrim.ts';
import { lpos } from './lpos.ts';
import { blmove, brpoplpush, lmove, rpoplpush } from './lmove.ts';
import { blmpop, lmpop } from './lmpop.ts';
import { blpop, brpop } from './blpop.ts';
import { lpop, rpop } from './lpop.ts';
import { lpush, lpushx, rpush, rpushx } from './lpush.ts';
import { lindex } from './lindex.ts';
import { llen } from './llen.ts';
import { lrange } from './lrange.ts';

/** The commands of Redis's group "list". */
export const listCommands: readonly DataCommand[] = [
  blmove,
  blmpop,
  blpop,
  brpop,
  brpoplpush,
  lindex,
  linsert,
  llen,
  lmove,
  lmpop,
  lpop,
  lpos,
  lpush,
  lpushx,
  lrange,
  lrem,
  lset,
  ltrim,
  rpop,
  rpoplpush,
  rpush,
  rpushx,
];
