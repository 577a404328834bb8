import { describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { LentClient, Siblings, SocketSharing } from '../loan-protocol.ts';
import { SocketLender } from './socket-lender.ts';

function lenderFrom(busyClientsMin: number) {
  const recalled: number[] = [];
  const siblings: Siblings = {
    sockets: {} as SocketSharing,
    count: 2,
    isUp: () => true,
    send(_shard, message) {
      if (message.type === 'recall') recalled.push(message.loan);
    },
  };
  const lender = new SocketLender(siblings, busyClientsMin, silentLogger, 0);
  const passSecond = (): void => {
    for (let tick = 0; tick < 10; tick++) lender.tick();
  };
  return { lender, recalled, passSecond };
}

describe('the lender of sockets', () => {
  it('waits until enough different clients are busy at the same time', () => {
    const { lender, passSecond } = lenderFrom(3);
    expect([1, 1, 2, 2].some((id) => lender.isCrowdedWith(id))).toBe(false);
    passSecond();
    passSecond();
    expect([3, 4, 5].map((id) => lender.isCrowdedWith(id))).toEqual([false, false, true]);
    passSecond();
    expect(lender.isCrowdedWith(6)).toBe(true);
  });

  it('recalls its sockets when fewer than half as many are left', () => {
    const { lender, recalled, passSecond } = lenderFrom(4);
    const loan = { shard: 1, client: {} as LentClient, isWanted: () => false, ended: () => null };
    const number = lender.lend(loan, {}, Buffer.alloc(0));
    lender.isCrowdedWith(1);
    passSecond();
    expect(recalled).toEqual([]);
    passSecond();
    passSecond();
    expect(recalled).toEqual([number]);
  });
});
