import type { DataCommand } from '../table/command.ts';
import { hexpire, hexpireat, hpexpire, hpexpireat } from './field-expiry/hexpire.ts';
import { hgetdel, hgetex } from './field-expiry/hgetex.ts';
import { hsetex } from './field-expiry/hsetex.ts';
import { hexpiretime, hpersist, hpexpiretime, hpttl, httl } from './field-expiry/httl.ts';
import { hdel } from './hdel.ts';
import { hexists } from './hexists.ts';
import { withOptionsAnywhere } from './field-expiry/option-order.ts';
import { hget } from './hget.ts';
import { hlen } from './hlen.ts';
import { hmget } from './hmget.ts';
import { hstrlen } from './hstrlen.ts';
import { hgetall } from './hgetall.ts';
import { hkeys, hvals } from './hkeys.ts';
import { hincrby } from './hincrby.ts';
import { hincrbyfloat } from './hincrbyfloat.ts';
import { hrandfield } from './hrandfield.ts';
import { hscan } from './hscan.ts';
import { hmset, hset, hsetnx } from './hset.ts';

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
