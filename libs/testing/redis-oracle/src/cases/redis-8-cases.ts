import { script, scriptsFor } from '@kiwi/redis-recording';
import type { Script } from '@kiwi/redis-recording';

const since = { since: '8.8' };

/** Every length at which XXH3 changes its method, and the lengths around it. */
const lengths = [
  0, 1, 2, 3, 4, 8, 9, 16, 17, 32, 33, 97, 128, 129, 144, 240, 241, 1024, 1025, 5000,
];
const bytes = (length: number) =>
  Array.from({ length }, (_, i) => String.fromCharCode((i * i + 7 * length) % 256)).join('');

const expiring = [
  'HEXPIRE h 5000',
  'HPEXPIRE h 7000000',
  'HEXPIREAT h 4102444800',
  'HPEXPIREAT h 4102444800123',
];
const times = ['EX 5000', 'PX 7000000', 'EXAT 4102444800', 'PXAT 4102444800123'];

/** What Redis 7.4 and 8 have added outside streams. */
export const redis8Cases: readonly Script[] = [
  script(
    'misplaced arguments for deadlines of fields, and their encoding',
    `
      HSET h a 1
      HPEXPIRE h 100000 NX XX FIELDS 1 a
      HPEXPIRE h 100000 FIELDS 1 a FIELDS 1 b
      HPEXPIRE h 100000 FIELDS 3 a b
      HPEXPIRE h 100000 NX NX NX
      HPEXPIRE h 100000 NX FIELDS 1
      HGETEX h FIELDS 1 a b
      HSETEX h FIELDS 1 a b c
      OBJECT ENCODING h
      HPEXPIRE h 100000 NX FIELDS 1 a NX
      OBJECT ENCODING h`,
    { since: '8.8' },
  ),
  {
    name: 'DIGEST of every range of lengths',
    commands: lengths.flatMap((length) => [
      ['SET', 'k', bytes(length)],
      ['DIGEST', 'k'],
    ]),
    releases: since,
  },
  ...scriptsFor(since, {
    'conditions on deadlines of fields': expiring
      .flatMap((call) =>
        ['GT', 'LT', 'NX', 'XX'].map(
          (condition) =>
            `HSET h f 1 g 2\nHEXPIREAT h 4000000000 FIELDS 1 f\n${call} ${condition} FIELDS 3 f g no`,
        ),
      )
      .join('\n'),
    'times to live': times
      .flatMap((time) => [
        ...[`MSETEX 2 a 1 b 2 ${time}`, 'TTL b', `INCREX n ${time}`, 'TTL n'],
        ...[`HSETEX h ${time} FIELDS 1 f 1`, 'HSET h g 2', `HGETEX h ${time} FIELDS 2 g no`],
        ...['HTTL', 'HPTTL', 'HEXPIRETIME', 'HPEXPIRETIME'].map(
          (name) => `${name} h FIELDS 3 f g no`,
        ),
      ])
      .join('\n'),
    'fields with deadlines': `
      HSETEX h FNX EX 5000 FIELDS 2 f 1 g 2
      HSETEX h FXX KEEPTTL FIELDS 1 f 3
      HSETEX h FXX FIELDS 2 f 4 no 5
      HSETEX h FIELDS 1 ex nx EX 9000 FNX
      HEXPIRE h 7000 FIELDS 1 ex LT
      HTTL h FIELDS 1 ex
      HGETEX h FIELDS 1 ex PERSIST
      HPERSIST h FIELDS 2 f no
      HGETEX h PERSIST FIELDS 1 g
      HSCAN h 0 NOVALUES
      HGETDEL h FIELDS 4 f g ex no
      EXISTS h`,
    'SET with a comparison': `
      RPUSH l x
      SET a 1 EX 5000
      SET a 2 IFEQ 1 KEEPTTL
      TTL a
      SET a 3 IFEQ 1 GET
      SET a 3 IFEQ 9 IFEQ 2
      SET a 4 XX IFEQ 3
      SET a 4 IFEQ
      SET a 4 IFEQ 3 IFNE 2
      SET l 1 IFEQ x
      SET l 1 IFNE x EX 0
      SET no 1 IFEQ ""
      SET n 1 IFNE x
      SET n 2 IFNE 1
      SET n 1 IFDEQ 65CD25028F98F158
      SET n 2 IFDNE 65cd25028f98f158
      SET n 2 IFDEQ x
      SET no 2 IFDEQ x
      SET m 2 IFDNE x
      SET n 3 IFDNE zzzzzzzzzzzzzzzz
      MGET a n m no
      DIGEST l
      DIGEST no`,
    DELEX: `
      RPUSH l x
      MSET a 1 b 1 c 1 d 1
      DELEX a IFEQ
      DELEX a x y
      DELEX no x y
      DELEX l IFEQ x
      DELEX a IFDEQ x
      DELEX no IFNE x
      DELEX a IFEQ 2
      DELEX a IFEQ 1
      DELEX b IFNE 1
      DELEX b IFNE 2
      DELEX c IFDNE 65cd25028f98f158
      DELEX c IFDEQ 65cd25028f98f158
      DELEX d IFDNE 0000000000000000
      DELEX l
      KEYS *`,
    MSETEX: `
      MSETEX 0 a 1
      MSETEX 2147483648 a 1
      MSETEX 2 a 1 b
      MSETEX 1 a 1 GET
      MSETEX 1 a 1 IFEQ 1
      MSETEX 1 a 1 NX XX
      MSETEX 1 a 1 EX 0
      MSETEX 1 a 1 NX NX
      MSETEX 2 a 2 b 2 NX
      MSETEX 2 a 2 b 2 XX
      MSETEX 2 a 3 b 3 EX 5 EX 5000
      MSETEX 2 a 4 a 5 XX KEEPTTL
      TTL a
      MSETEX 1 b 6
      TTL b
      MGET a b`,
    'INCREX with wrong options': `
      RPUSH l x
      INCREX l
      INCREX i BYINT x NOSUCH
      INCREX i LBOUND x NOSUCH
      INCREX i BYFLOAT inf
      INCREX i BYINT 1 BYFLOAT 1
      INCREX i UBOUND x LBOUND x
      INCREX i UBOUND x BYFLOAT 1
      INCREX l ENX LBOUND 5 UBOUND 4
      INCREX i ENX
      INCREX i PERSIST ENX
      INCREX i EX 10 EX 10
      INCREX l EX 0
      INCREX i BYFLOAT 1 LBOUND inf
      INCREX i EX
      EXISTS i`,
    'INCREX of integers': `
      INCREX i UBOUND 0
      EXISTS i
      INCREX i BYINT 5 EX 5000 ENX
      INCREX i EX 9000 ENX
      INCREX i UBOUND 3 PERSIST
      TTL i
      INCREX i UBOUND 3 SATURATE PERSIST
      TTL i
      INCREX i PXAT 1
      INCREX i PXAT 1
      EXISTS i
      SET m -9223372036854775808
      INCREX m BYINT -1
      INCREX m BYINT -1 SATURATE
      INCREX m LBOUND 5 SATURATE
      INCREX m BYINT -1 LBOUND -5 SATURATE
      OBJECT ENCODING m`,
    'INCREX of floats': `
      INCREX f BYFLOAT 0.1
      INCREX f BYFLOAT 0.2
      INCREX f
      INCREX f BYFLOAT 1 UBOUND 1
      INCREX f BYFLOAT 1 UBOUND 1 SATURATE
      INCREX f BYFLOAT 1 UBOUND inf LBOUND -inf
      SET f inf
      INCREX f BYFLOAT 1
      SET f 1e4932
      INCREX f BYFLOAT 1e4932
      INCREX f BYFLOAT 1e4932 SATURATE
      SET f -1e4932
      INCREX f BYFLOAT 1 LBOUND 1e4932 SATURATE
      SET f 1e20
      INCREX f BYFLOAT 1`,
    'BITOP with the later operations': `
      MSET a foobar b abc c 12345678
      SETRANGE long 20000 xyz
      BITOP DIFF d a
      BITOP DIFF d a b c no
      GET d
      BITOP DIFF d long a b
      DIGEST d
      BITOP DIFF d no no
      BITOP DIFF1 d a
      BITOP DIFF1 d a b c no
      GET d
      BITOP DIFF1 d long a b
      DIGEST d
      BITOP DIFF1 d no no
      BITOP ANDOR d a
      BITOP ANDOR d a b c no
      GET d
      BITOP ANDOR d long a b
      DIGEST d
      BITOP ANDOR d no no
      BITOP ONE d a
      BITOP ONE d a b c no
      GET d
      BITOP ONE d long a b
      DIGEST d
      BITOP ONE d no no`,
    'AGGREGATE COUNT': `
      ZADD y 5 a 6 b
      SADD s a c
      ZUNION 2 y s WEIGHTS 2 3 AGGREGATE COUNT WITHSCORES
      ZINTER 2 y s WEIGHTS inf -inf AGGREGATE count WITHSCORES
      ZUNIONSTORE d 3 y s y AGGREGATE COUNT
      ZRANGE d 0 -1 WITHSCORES
      ZINTERSTORE d 2 y s AGGREGATE COUNT
      ZRANGE d 0 -1 WITHSCORES`,
  }),
];
