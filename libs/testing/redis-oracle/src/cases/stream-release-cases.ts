import { scriptsFor } from '@kiwi/redis-recording';
import { entries } from './stream-entries.ts';

const newest = { since: '8.8' };

/** Giving pending entries back, and claiming them while reading. */
export const streamReleaseCases = scriptsFor(newest, {
  'XNACK with wrong arguments': String.raw`
    SET text x
    XNACK text g bad IDS 5 1
    XNACK absent g bad IDS 1 1
    XGROUP CREATE s g 0 MKSTREAM
    XNACK s nosuch FAIL IDS 1 1
    XNACK s g bad IDS 1 1
    XNACK s g FAIL IDX 1 1
    XNACK s g FAIL IDS 0 1
    XNACK s g FAIL IDS x 1
    XNACK s g FAIL IDS 2 1
    XNACK s g FAIL IDS 1 bad
    XNACK s g FAIL IDS 1 bad other
    XNACK s g FAIL IDS 1 1 2
    XNACK s g FAIL FORCE FORCE FORCE
    XNACK s g FAIL FORCE FORCE IDS
    XNACK s g FAIL FORCE IDS 1 9 IDS 1 8 RETRYCOUNT 1 RETRYCOUNT 2
    XNACK s g FAIL IDS 1 1 RETRYCOUNT
    XNACK s g FAIL IDS 1 1 RETRYCOUNT x
    XNACK s g FAIL IDS 1 1 RETRYCOUNT -1`,
  XNACK: String.raw`
    ${entries('s', 8, (i) => `f ${i}`)}
    XGROUP CREATE s g 0
    XREADGROUP GROUP g c COUNT 6 STREAMS s >
    XNACK s g SILENT IDS 4 5 5 7 99
    XNACK s g FATAL IDS 3 7 99 2 FORCE
    XNACK s g FAIL IDS 1 4 FORCE
    XNACK s g SILENT IDS 1 8 RETRYCOUNT 7 FORCE
    XDEL s 3
    XNACK s g FAIL IDS 1 3
    XPENDING s g
    XPENDING s g - + 10
    XPENDING s g IDLE 99999999999999 - + 10
    XPENDING s g - + 10 ""
    XREADGROUP GROUP g c STREAMS s 0
    XGROUP DELCONSUMER s g c
    COPY s copy
    XPENDING copy g - + 10
    XCLAIM s g d 99999999999999 2
    XACK s g 4
    XAUTOCLAIM s g e 99999999999999 0
    XREADGROUP GROUP g e STREAMS s 0
    XPENDING s g - + 10
    XREADGROUP GROUP g d CLAIM 100000 STREAMS copy >`,
  'XINFO STREAM with released entries': String.raw`
    ${entries('s', 3, (i) => `f ${i}`)}
    XGROUP CREATE s g 0
    XREADGROUP GROUP g c STREAMS s >
    XNACK s g FAIL IDS 2 3 1
    XINFO STREAM s
    XINFO STREAM s FULL
    XINFO GROUPS s
    XINFO CONSUMERS s g`,
  'XREADGROUP with CLAIM': String.raw`
    ${entries('s', 7, (i) => `f ${i}`)}
    XGROUP CREATE s g 0
    XREAD CLAIM 0 STREAMS s 0
    XREADGROUP GROUP g c CLAIM -1 STREAMS s >
    XREADGROUP GROUP g c CLAIM x STREAMS s >
    XREADGROUP GROUP g c CLAIM 0 COUNT 4 STREAMS s >
    XREADGROUP GROUP g c CLAIM 0 STREAMS s 0
    XCLAIM s g c 0 4 3 1 TIME 5000 JUSTID
    XREADGROUP GROUP g d CLAIM 100000 COUNT 2 STREAMS s >
    XNACK s g FAIL IDS 2 4 2
    XCLAIM s g c 0 3 TIME 0 JUSTID
    XREADGROUP GROUP g d CLAIM 99999999999999 COUNT 1 STREAMS s >
    XREADGROUP GROUP g d COUNT 5 CLAIM 100000 NOACK STREAMS s >
    XDEL s 4 5
    XREADGROUP GROUP g e CLAIM 0 COUNT 2 STREAMS s >
    XREADGROUP GROUP g e CLAIM 5 CLAIM 0 STREAMS s s s > 0 >
    XREADGROUP GROUP g e CLAIM 100000 STREAMS s >
    XPENDING s g - + 10
    XINFO CONSUMERS s g`,
});
