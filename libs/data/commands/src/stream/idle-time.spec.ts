import { describe, expect, it } from '@jest/globals';
import { CommandRunner } from '../testing/run.ts';
import { streamCommands } from './stream-commands.ts';

/** An entry that was delivered to a consumer before the clock was set back by `aheadMs`. */
function deliveredAhead(aheadMs: number): CommandRunner {
  const redis = new CommandRunner(streamCommands);
  redis.run('XADD', 's', '1-1', 'field', 'value');
  redis.run('XGROUP', 'CREATE', 's', 'group', '0');
  redis.run('XREADGROUP', 'GROUP', 'group', 'alice', 'STREAMS', 's', '>');
  redis.advance(-aheadMs);
  return redis;
}

const claims = [
  ['XCLAIM', (ms: string) => ['XCLAIM', 's', 'group', 'bob', ms, '1-1', 'JUSTID'], ['1-1']],
  [
    'XAUTOCLAIM',
    (ms: string) => ['XAUTOCLAIM', 's', 'group', 'bob', ms, '0', 'JUSTID'],
    ['0-0', ['1-1'], []],
  ],
] as const;

describe.each(claims)(
  '%s of an entry whose delivery time is in the future',
  (_, claim, claimed) => {
    it('claims it at once when that is further away than the requested idle time', () => {
      const redis = deliveredAhead(365 * 86_400_000);
      expect(redis.run(...claim('60000'))).toEqual(claimed);
    });

    it('claims it after twice the idle time at the latest', () => {
      const redis = deliveredAhead(59_000);
      expect(redis.run(...claim('60000'))).not.toEqual(claimed);
      redis.advance(119_000);
      expect(redis.run(...claim('60000'))).toEqual(claimed);
    });
  },
);

describe('XPENDING of an entry whose delivery time is in the future', () => {
  it('shows the idle time that decides whether it can be claimed', () => {
    const redis = deliveredAhead(90_000);
    const pending = [['1-1', 'alice', 90_000, 1]];
    expect(redis.run('XPENDING', 's', 'group', 'IDLE', '60000', '-', '+', '9')).toEqual(pending);
  });
});
