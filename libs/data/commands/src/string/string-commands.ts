import type { DataCommand } from '../table/command.ts';
import { decr, decrby, incr, incrby } from './incr.ts';
import { delex, delifeq } from './delex.ts';
import { digest } from './digest.ts';
import { increx } from './increx/increx.ts';
import { msetex } from './msetex.ts';
import { get } from './get.ts';
import { getdel } from './getdel.ts';
import { getex } from './getex.ts';
import { strlen } from './strlen.ts';
import { incrbyfloat } from './incrbyfloat.ts';
import { lcs } from './lcs.ts';
import { mget } from './mget.ts';
import { mset, msetnx } from './mset.ts';
import { append } from './append.ts';
import { getrange, substr } from './getrange.ts';
import { setrange } from './setrange.ts';
import { getset, psetex, set, setex, setnx } from './set.ts';

/** The commands of Redis's group "string". */
export const stringCommands: readonly DataCommand[] = [
  append,
  decr,
  decrby,
  delex,
  delifeq,
  digest,
  get,
  getdel,
  getex,
  getrange,
  getset,
  incr,
  incrby,
  incrbyfloat,
  increx,
  lcs,
  mget,
  mset,
  msetex,
  msetnx,
  psetex,
  set,
  setex,
  setnx,
  setrange,
  strlen,
  substr,
];
