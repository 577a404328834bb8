import type { DataCommand } from '../table/command.ts';
import { append, getrange, setrange, substr } from './substrings.ts';
import { delex, delifeq, digest } from './comparison.ts';
import { get, getdel, getex, strlen } from './get.ts';
import { decr, decrby, incr, incrby, incrbyfloat } from './incr.ts';
import { increx } from './increx.ts';
import { lcs } from './lcs.ts';
import { mget, mset, msetex, msetnx } from './mset.ts';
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
