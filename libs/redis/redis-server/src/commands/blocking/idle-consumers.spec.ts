import { compareWithRedis8 } from '../../testing/compared-scripts.ts';

compareWithRedis8('consumers that wait beside others', {
  'are served in turn, one for each entry and group': `
      1: XGROUP CREATE s g $ MKSTREAM
      1: XGROUP CREATE s h $
      1~ XREADGROUP GROUP g a BLOCK 0 STREAMS s >
      2~ XREADGROUP GROUP h a BLOCK 0 STREAMS s >
      3~ XREADGROUP GROUP g b BLOCK 0 STREAMS s >
      4~ XREAD BLOCK 0 STREAMS s 1-1
      5: XADD s 1-1 f v
      1?
      2?
      5: XACK s g 1-1
      5: XADD s 2-1 f v
      3?
      4?`,
  'return with the next entry after XGROUP DELCONSUMER': `
      1: XGROUP CREATE s g $ MKSTREAM
      1~ XREADGROUP GROUP g a BLOCK 0 STREAMS s >
      2~ XREADGROUP GROUP g b BLOCK 0 STREAMS s >
      3: XGROUP DELCONSUMER s g b
      3: EXPIRE s 100
      3: XINFO GROUPS s
      3: XADD s 1-1 f v
      1?
      3: XINFO GROUPS s
      3: XADD s 2-1 f v
      2?`,
});
