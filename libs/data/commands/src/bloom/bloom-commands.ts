import type { DataCommand } from '../table/command.ts';
import { bfAdd, bfMadd } from './bf-add.ts';
import { bfExists, bfMexists } from './bf-exists.ts';
import { bfCard, bfDebug, bfInfo } from './bf-info.ts';
import { bfInsert } from './bf-insert.ts';
import { bfReserve } from './bf-reserve.ts';
import { bfLoadchunk, bfScandump } from './bf-scandump.ts';

/** The commands of Redis's group "bf". */
export const bloomCommands: readonly DataCommand[] = [
  ...[bfAdd, bfCard, bfDebug, bfExists, bfInfo, bfInsert],
  ...[bfLoadchunk, bfMadd, bfMexists, bfReserve, bfScandump],
];
