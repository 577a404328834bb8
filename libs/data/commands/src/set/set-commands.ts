import type { DataCommand } from '../table/command.ts';
import { sadd } from './sadd.ts';
import { srem } from './srem.ts';
import { sdiff, sdiffstore } from './sdiff.ts';
import { sinter, sinterstore } from './sinter.ts';
import { sunion, sunionstore } from './sunion.ts';
import { sintercard } from './sintercard.ts';
import { scard } from './scard.ts';
import { sismember, smismember } from './sismember.ts';
import { smembers } from './smembers.ts';
import { smove } from './smove.ts';
import { spop } from './spop.ts';
import { srandmember } from './srandmember.ts';
import { sscan } from './sscan.ts';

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
