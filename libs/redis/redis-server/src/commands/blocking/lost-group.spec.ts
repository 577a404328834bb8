import { compareWithRedis } from '../../testing/compared-scripts.ts';

/** The reply of Redis 7.2 to DUMP for the string `text`. */
const payload = '\x00\x04text\x0b\x00\x15,\x9b\x1e7*L\xb8';

/**
 * A consumer waits for the group `g` of the stream `s`. Then another client sends these commands.
 */
const waitThen = (...commands: readonly string[]) =>
  [
    '1: XGROUP CREATE s g $ MKSTREAM',
    '1~ XREADGROUP GROUP g a BLOCK 0 STREAMS s >',
    ...commands.map((command) => `2: ${command}`),
    '1?',
  ].join('\n');

// Consumer libraries rely on NOGROUP to create the group again.
compareWithRedis('XREADGROUP whose stream or group disappears', {
  DEL: waitThen('DEL s'),
  UNLINK: waitThen('UNLINK s'),
  FLUSHALL: waitThen('FLUSHALL'),
  FLUSHDB: waitThen('FLUSHDB'),
  RENAME: waitThen('RENAME s t'),
  'RENAME of another stream to its key': waitThen('XADD t 1-1 f v', 'RENAME t s'),
  MOVE: waitThen('MOVE s 1'),
  SWAPDB: waitThen('SWAPDB 0 1'),
  'XGROUP DESTROY': waitThen('XGROUP DESTROY s g'),
  'EXPIRE in the past': waitThen('EXPIRE s -1'),
  'a deadline': waitThen('PEXPIRE s 10'),
  'SET to a string': waitThen('SET s text'),
  'SUNIONSTORE of a set': waitThen('SADD t a', 'SUNIONSTORE s t'),
  'SUNIONSTORE of nothing': waitThen('SUNIONSTORE s nosuch'),
  'COPY of a list': waitThen('RPUSH t a', 'COPY t s REPLACE'),
  'RESTORE of a string': waitThen(`RESTORE s 0 ${payload} REPLACE`),
  'SORT with STORE': waitThen('RPUSH t 1', 'SORT t STORE s'),
  'DEL in a transaction': waitThen('MULTI', 'DEL s', 'SET other 1', 'EXEC'),
  'SET in a transaction': waitThen('MULTI', 'SET s text', 'EXEC'),
  'a new stream without the group': waitThen('MULTI', 'DEL s', 'XADD s 1-1 f v', 'EXEC'),
  'the second of two streams': `
      1: XGROUP CREATE s g $ MKSTREAM
      1: XGROUP CREATE t g $ MKSTREAM
      1~ XREADGROUP GROUP g a BLOCK 0 STREAMS s t > >
      2: DEL t
      1?`,
  'all who wait for it, but not for another group': `
      1: XGROUP CREATE s g $ MKSTREAM
      1: XGROUP CREATE s h $
      1~ XREADGROUP GROUP g a BLOCK 0 STREAMS s >
      2~ XREADGROUP GROUP g b BLOCK 0 STREAMS s >
      3~ XREADGROUP GROUP h a BLOCK 0 STREAMS s >
      4: XGROUP DESTROY s g
      1?
      2?
      4: XADD s 1-1 f v
      3?`,
  'a group that is created again at once': `
      1: XGROUP CREATE s g $ MKSTREAM
      1~ XREADGROUP GROUP g a BLOCK 0 STREAMS s >
      2: MULTI
      2: DEL s
      2: XGROUP CREATE s g $ MKSTREAM
      2: EXEC
      2: XADD s 1-1 f v
      1?`,
});
