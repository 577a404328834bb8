import { scriptsFor } from '@kiwi/redis-recording';
import { corrected } from '../references.ts';

const partlyRead = `
  XADD x 1 a 1
  XADD x 2 a 1
  XADD x 3 a 1
  XGROUP CREATE x g 0
  XREADGROUP GROUP g c COUNT 1 STREAMS x >`;
const readOn = `
  XINFO GROUPS x
  XADD x 4 a 1
  XREADGROUP GROUP g c COUNT 1 STREAMS x >
  XINFO GROUPS x`;

/** Where Redis 8.8 has corrected 7.2. */
export const correctedCases = scriptsFor(corrected, {
  'the lag after unread entries were trimmed': `${partlyRead}\nXTRIM x MAXLEN 1${readOn}`,
  'the lag after unread entries were deleted': `${partlyRead}\nXDEL x 1 2${readOn}`,
  'the lag in a stream that has become empty': `${partlyRead}\nXTRIM x MAXLEN 0${readOn}`,
  'a group that claims to have read more than was added': `
    XADD x 1 a 1
    XGROUP CREATE x g 0 ENTRIESREAD 100
    XINFO GROUPS x
    XGROUP SETID x g 1 ENTRIESREAD 50
    XINFO GROUPS x
    XGROUP CREATE y g 0 MKSTREAM ENTRIESREAD 3
    XINFO GROUPS y`,
  'SET with a deadline that has passed': `
    SET a 1 PXAT 1
    SET a 1
    SET a 2 NX PXAT 1
    SET a 2 GET EXAT 1
    EXISTS a`,
  'wrong ranges of bits, without a string': `
    RPUSH l a
    BITCOUNT absent x y
    BITCOUNT absent 0 1 foo
    BITCOUNT absent 0 1 BIT x
    BITCOUNT l x y
    BITCOUNT l 0 1
    BITPOS absent 1 x
    BITPOS absent 1 0 x foo
    BITPOS l 1 x 1 BIT x
    SET s abc
    BITCOUNT s -1 -2 foo`,
});
