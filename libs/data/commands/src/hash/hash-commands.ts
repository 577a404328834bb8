import type { DataCommand } from '../table/command.ts';
import { hexpire, hexpireat, hpexpire, hpexpireat } from './field-expiry/hexpire.ts';
import { hgetdel, hgetex } from './field-expiry/hgetex.ts';
import { hsetex } from './field-expiry/hsetex.ts';
import { hexpiretime, hpersist, hpexpiretime, hpttl, httl } from './field-expiry/httl.ts';
import { withOptionsAnywhere } from './field-expiry/field-arguments.ts';
import {
  hexists,
  hget,
  hgetall,
  hkeys,
  hlen,
  hmget,
  hrandfield,
  hscan,
  hstrlen,
  hvals,
} from './hash-reads.ts';
import { hdel, hincrby, hincrbyfloat, hmset, hset, hsetnx } from './hash-writes.ts';
import { himport } from './himport.ts';

/** The commands of Redis's group "hash". */
export const hashCommands: readonly DataCommand[] = [
  hdel,
  hexists,
  withOptionsAnywhere(hexpire, 3, 1),
  withOptionsAnywhere(hexpireat, 3, 1),
  hexpiretime,
  hget,
  hgetall,
  hgetdel,
  withOptionsAnywhere(hgetex, 2, 1),
  himport,
  hincrby,
  hincrbyfloat,
  hkeys,
  hlen,
  hmget,
  hmset,
  hpersist,
  withOptionsAnywhere(hpexpire, 3, 1),
  withOptionsAnywhere(hpexpireat, 3, 1),
  hpexpiretime,
  hpttl,
  hrandfield,
  hscan,
  hset,
  withOptionsAnywhere(hsetex, 2, 2),
  hsetnx,
  hstrlen,
  httl,
  hvals,
];
