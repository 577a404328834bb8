import { script, scriptsFor } from '@kiwi/redis-recording';
import type { Script } from '@kiwi/redis-recording';
import { entries } from './stream-entries.ts';

const newest = { since: '8.8' };

/** 350 pending entries in four nodes. The even ones and the second node are acknowledged. */
const partlyAcknowledged = [
  'DEL s',
  entries('s', 350, (i) => `f ${i}`),
  'XGROUP CREATE s g 0',
  'XREADGROUP GROUP g c COUNT 340 STREAMS s >',
  `XACK s g ${Array.from({ length: 350 }, (_, i) => i + 1)
    .filter((i) => i % 2 === 0 || (i > 100 && i <= 200))
    .join(' ')}`,
].join('\n');

const trimmings = [
  ...['MAXLEN 200', 'MAXLEN ~ 200', 'MAXLEN ~ 200 LIMIT 120', 'MAXLEN ~ 0 LIMIT 30', 'MAXLEN 0'],
  ...['MINID 150', 'MINID ~ 150', 'MINID ~ 250 LIMIT 160', 'MINID = 999'],
];

/** Deleting entries with a choice of what that means for the groups. */
export const streamReferenceCases: readonly Script[] = [
  ...scriptsFor(newest, {
    'XDELEX and XACKDEL with wrong arguments': String.raw`
      SET text x
      XDELEX text IDS 5 1
      XACKDEL text g IDS 5 1
      XDELEX absent IDS 1 bad
      XDELEX absent IDS 2 1
      XDELEX absent IDS 0 1
      XDELEX absent IDS x 1
      XDELEX absent IDS 1 1 2
      XDELEX absent IDS 1 1 acked
      XDELEX absent ACKED DELREF IDS 1 1
      XDELEX absent ACKED ACKED ACKED
      XDELEX absent IDS 1 1 IDS 2 3 4
      XDELEX absent ACKED x IDS
      XDELEX absent IDS 9223372036854775807 1
      XACKDEL absent g IDS 1 bad
      XADD s 1 f v
      XACKDEL s nosuch IDS 1 bad
      XGROUP CREATE s g 0
      XDELEX s IDS 2 1 bad
      XDELEX s IDS 2 1 +
      XACKDEL s g IDS 2 1 bad
      XLEN s`,
    'XDELEX and XACKDEL': String.raw`
      ${entries('s', 9, (i) => `f ${i}`)}
      XDELEX s ACKED IDS 2 9 10
      XGROUP CREATE s g 0
      XGROUP CREATE s h 0
      XREADGROUP GROUP g c COUNT 7 STREAMS s >
      XREADGROUP GROUP h c COUNT 5 STREAMS s >
      XDELEX s ACKED IDS 5 1 6 8 9 99
      XACKDEL s g ACKED IDS 5 1 6 8 99 1
      XACKDEL s h ACKED IDS 1 1
      XDELEX s KEEPREF IDS 2 2 2
      XDELEX s ACKED IDS 1 2
      XACKDEL s g ACKED IDS 1 2
      XDELEX s DELREF IDS 1 2
      XDEL s 3
      XACKDEL s g KEEPREF IDS 1 3
      XACKDEL s g DELREF IDS 2 3 4
      XACKDEL s h IDS 1 5
      XPENDING s g - + 10
      XPENDING s h - + 10
      XRANGE s - +
      XINFO STREAM s`,
    'XADD and XTRIM with KEEPREF, DELREF and ACKED': String.raw`
      XADD s ACKED ACKED 1 f v
      XADD s ACKED DELREF 1 f v
      XTRIM s ACKED KEEPREF MAXLEN 1
      XTRIM s ACKED KEEPREF
      XTRIM s ACKED LIMIT 0
      XTRIM absent MAXLEN 1 DELREF
      ${entries('s', 6, (i) => `f ${i}`)}
      XADD s ACKED MAXLEN 6 7 f 7
      XGROUP CREATE s g 0
      XADD s ACKED MAXLEN 1 8 f 8
      XREADGROUP GROUP g c COUNT 5 STREAMS s >
      XADD s KEEPREF MAXLEN 7 9 f 9
      XADD s MINID 4 DELREF 10 f 10
      XADD s DELREF 11 f 11
      XACK s g 5
      XADD s NOMKSTREAM ACKED MAXLEN ~ 0 12 f 12
      XTRIM s KEEPREF MAXLEN 7
      XPENDING s g - + 10
      XRANGE s - +
      XINFO STREAM s`,
  }),
  ...['DELREF', 'ACKED'].map((policy) =>
    script(
      `XTRIM with ${policy} over several nodes`,
      trimmings
        .map((how) => `${partlyAcknowledged}\nXTRIM s ${how} ${policy}`)
        .map((calls) => `${calls}\nXINFO STREAM s\nXPENDING s g\nXRANGE s 95 205`)
        .join('\n'),
      newest,
    ),
  ),
];
