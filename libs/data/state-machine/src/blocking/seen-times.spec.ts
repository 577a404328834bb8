import { describe, expect, it } from '@jest/globals';
import { WaitingMember } from '../testing/waiting-member.ts';

describe.each([false, true])('waiting consumers (restarting: %s)', (isRestarting) => {
  function waiting(streams = 'k >') {
    const member = new WaitingMember();
    member.apply('FEED CREATE f PREFIX x', 'XGROUP CREATE __feed__:f g $');
    member.apply('XGROUP CREATE k g $ MKSTREAM', 'XGROUP CREATE j g $ MKSTREAM');
    member.wait(...['a', 'b'].map((c) => `XREADGROUP GROUP g ${c} BLOCK 0 STREAMS ${streams}`));
    const after = (ms: number, ...lines: string[]) => {
      member.nowMs += ms;
      member.apply(...lines);
      if (isRestarting) member.restart();
    };
    const idle = (key = 'k') => {
      const found = member.read(`XINFO CONSUMERS ${key} g`).matchAll(/name (\w).*?idle :(\d+)/g);
      return Array.from(found, ([, name, ms]) => `${name} ${ms}`);
    };
    return { member, after, idle };
  }

  it('are seen at each new entry, and at no other change', () => {
    const { member, after, idle } = waiting();
    after(10, 'XACK k g 1', 'EXPIRE k 100', 'XGROUP CREATECONSUMER k g c');
    expect(idle()).toEqual(['a 10', 'b 10', 'c 0']);
    after(10, 'XADD k 1 f v');
    expect(member.read('XINFO STREAM k FULL')).toContain(`name b seen-time :${member.nowMs} `);
    after(5);
    expect(idle()).toEqual(['a 5', 'b 5', 'c 15']);
  });

  it.each(['KIWI.TIMEOUT 2', 'KIWI.UNBLOCK 2'])('keep that time after %s', (line) => {
    const { after, idle } = waiting();
    after(10, 'XADD k 1 f v');
    after(5, line);
    after(5, 'XADD k 2 f v');
    expect(idle()).toEqual(['a 10', 'b 10']);
  });

  it('are seen in all their streams', () => {
    const { after, idle } = waiting('j k > >');
    after(10, 'XADD k 1 f v');
    expect(idle('j')).toEqual(['a 0', 'b 0']);
  });

  it('are seen at each record of a feed', () => {
    const { after, idle } = waiting('__feed__:f >');
    after(10, 'SET x 1');
    after(5);
    expect(idle('__feed__:f')).toEqual(['a 5', 'b 5']);
    after(5, 'KIWI.TIMEOUT 2');
    expect(idle('__feed__:f')).toEqual(['a 10', 'b 10']);
  });

  it('return with the next entry after they were deleted', () => {
    const { after, idle } = waiting();
    after(10, 'XGROUP DELCONSUMER k g b');
    expect(idle()).toEqual(['a 10']);
    after(10, 'XADD k 1 f v');
    expect(idle()).toEqual(['a 0', 'b 0']);
  });

  it('stay deleted if their wait ends first', () => {
    const { after, idle } = waiting();
    after(10, 'XADD k 1 f v', 'XGROUP DELCONSUMER k g b', 'KIWI.TIMEOUT 2', 'XADD k 2 f v');
    expect(idle()).toEqual(['a 0']);
  });
});
