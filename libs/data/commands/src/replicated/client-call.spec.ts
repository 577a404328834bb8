import { expect, it } from '@jest/globals';
import { clientCallOf } from './client-call.ts';

it.each([
  ['XADD s MAXLEN = 3 LIMIT 100 1-1 limit 5', 'XADD s MAXLEN = 3 1-1 limit 5'],
  ['XADD s LIMIT 0 NOMKSTREAM MINID = 3 1-1 f v', 'XADD s NOMKSTREAM MINID = 3 1-1 f v'],
  ['xtrim s maxlen = 3 limit 100', 'xtrim s maxlen = 3'],
  ['XADD s MAXLEN ~ 3 LIMIT 100 1-1 f v', 'XADD s MAXLEN ~ 3 LIMIT 100 1-1 f v'],
  ['XADD s MAXLEN = 3 1-1 LIMIT 5', 'XADD s MAXLEN = 3 1-1 LIMIT 5'],
  ['XACK s limit 5', 'XACK s limit 5'],
  ['XADD s KEEPREF IDMP p limit MAXLEN 3 1-1 f v', 'XADD s IDMP p limit MAXLEN 3 1-1 f v'],
  ['XADD s ACKED 1-1 f v', 'XADD s 1-1 f v'],
  ['XADD s ACKED MAXLEN 3 1-1 f v', 'XADD s ACKED MAXLEN 3 1-1 f v'],
  ['XTRIM s MINID 3 KEEPREF', 'XTRIM s MINID 3'],
  ['SET ifeq ifne IFEQ ifdeq KEEPTTL', 'SET ifeq ifne KEEPTTL'],
  ['SET k v IFEQ a IFEQ b', 'SET k v'],
  ['MSETEX 1 ex 1 NX EX 5 PXAT 9', 'MSETEX 1 ex 1 PXAT 9'],
  ['MSETEX 1 k v keepttl XX', 'MSETEX 1 k v KEEPTTL'],
  ['XGROUP SETID s g 1-1 ENTRIESREAD -9223372036854775808', 'XGROUP SETID s g 1-1 ENTRIESREAD -1'],
  ['DELEX k IFNE v', 'DEL k'],
  ['HPEXPIREAT fields 5 FIELDS 1 fields NX', 'HPEXPIREAT fields 5 NX FIELDS 1 fields'],
  ['HSETEX h FNX FIELDS 1 f v PXAT 5', 'HSETEX h FNX PXAT 5 FIELDS 1 f v'],
  ['HSETEX h FIELDS x f v', 'HSETEX h FIELDS x f v'],
])('%s becomes %s', (replicated, written) => {
  expect(clientCallOf(replicated.split(' '))?.join(' ') ?? 'nothing').toBe(written);
});
