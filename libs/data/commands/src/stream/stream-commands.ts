import type { DataCommand } from '../table/command.ts';
import { xcfgset, xidmprecord } from './idempotence/idempotent-messages.ts';
import { xadd } from './xadd.ts';
import { xautoclaim } from './xautoclaim.ts';
import { xclaim } from './xclaim.ts';
import { xack, xackdel, xdel, xdelex, xtrim } from './xdel.ts';
import { xgroup } from './xgroup.ts';
import { xinfo } from './xinfo.ts';
import { xnack } from './xnack.ts';
import { xpending } from './xpending.ts';
import { xlen, xrange, xread, xrevrange } from './xrange-and-xread.ts';
import { xreadgroup } from './xreadgroup.ts';
import { xsetid } from './xsetid.ts';

/** The commands of Redis's group "stream". */
export const streamCommands: readonly DataCommand[] = [
  xack,
  xackdel,
  xadd,
  xautoclaim,
  xcfgset,
  xclaim,
  xdel,
  xdelex,
  xgroup,
  xidmprecord,
  xinfo,
  xlen,
  xnack,
  xpending,
  xrange,
  xrevrange,
  xread,
  xreadgroup,
  xsetid,
  xtrim,
];
