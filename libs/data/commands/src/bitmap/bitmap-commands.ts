import type { DataCommand } from '../table/command.ts';
import { bitcount, bitpos } from './bitcount.ts';
import { bitfield, bitfieldRo } from './bitfield.ts';
import { bitop } from './bitop.ts';
import { getbit, setbit } from './single-bits.ts';

/** The commands of Redis's group "bitmap". */
export const bitmapCommands: readonly DataCommand[] = [
  bitcount,
  bitfield,
  bitfieldRo,
  bitop,
  bitpos,
  getbit,
  setbit,
];
