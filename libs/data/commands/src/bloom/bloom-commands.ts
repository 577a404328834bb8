import type { DataCommand } from '../table/command.ts';
import { bfAdd, bfExists, bfMadd, bfMexists } from './bf-add.ts';
import { bfCard, bfDebug, bfInfo } from './bf-info.ts';
import { bfInsert, bfReserve } from './bf-reserve-and-insert.ts';
import { bfLoadchunk, bfScandump } from './bf-scandump.ts';

/** The commands of Redis's group "bf". */
export const bloomCommands: readonly DataCommand[] = [
  bfAdd,
  bfCard,
  bfDebug,
  bfExists,
  bfInfo,
  bfInsert,
  bfLoadchunk,
  bfMadd,
  bfMexists,
  bfReserve,
  bfScandump,
];
