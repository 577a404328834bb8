import { describe, expect, it } from '@jest/globals';
import { keySlot, slotCount, tagOfSlot } from './key-slot.ts';
import { dropSlots } from './moving/drop-slots.ts';
import { slotPieces } from './moving/slot-pieces.ts';
import { stagePiece } from './moving/stage-piece.ts';
import { everySlot, MovingMember } from './testing/moving-member.ts';

it('each slot has a tag', () => {
  const slots = Array.from({ length: slotCount }, (_, slot) => slot);
  expect(slots.filter((slot) => keySlot(`${tagOfSlot(slot)}{a}`) !== slot)).toEqual([]);
});

describe.each([null, 0])('with the budget %s, tokens', (budget) => {
  async function memberWithTokens(): Promise<MovingMember> {
    const member = new MovingMember(budget);
    await member.save();
    for (const db of [0, 15]) member.keyspace.tokensOf(db).putUntil('t', `of ${db}`, 5000);
    await member.restart();
    return member;
  }
  const tokensOf = ({ keyspace }: MovingMember) =>
    [0, 15].map((db) => keyspace.tokensOf(db).peek('t'));

  it('expire after a restart, but not while their slot moves', async () => {
    const { keyspace } = await memberWithTokens();
    keyspace.setClock(5000);
    keyspace.moving.resting = everySlot;
    expect(keyspace.expireDue(10)).toBe(0);
    keyspace.moving.resting = null;
    expect(keyspace.expireDue(10)).toBe(2);
  });

  it('move with their slot, unless their database is pinned', async () => {
    const source = await memberWithTokens();
    const target = new MovingMember(budget);
    source.keyspace.moving.unmovedDatabases = [15];
    for (const piece of slotPieces(source.keyspace, everySlot)) stagePiece(target.keyspace, piece);
    dropSlots(source.keyspace, everySlot);
    await target.restart();
    expect(tokensOf(source)).toEqual([undefined, 'of 15']);
    expect(tokensOf(target)).toEqual(['of 0', undefined]);
  });
});
