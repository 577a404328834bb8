import type { DataCommand } from '../table/command.ts';
import { lindex, linsert, llen, lpos, lrange, lrem, lset, ltrim } from './list-elements.ts';
import { blmove, brpoplpush, lmove, rpoplpush } from './lmove.ts';
import { blmovem, lmovem } from './lmovem.ts';
import {
  blmpop,
  blpop,
  brpop,
  lmpop,
  lpop,
  lpush,
  lpushx,
  rpop,
  rpush,
  rpushx,
} from './push-and-pop.ts';

/** The commands of Redis's group "list". */
export const listCommands: readonly DataCommand[] = [
  blmove,
  blmovem,
  blmpop,
  blpop,
  brpop,
  brpoplpush,
  lindex,
  linsert,
  llen,
  lmove,
  lmovem,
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
