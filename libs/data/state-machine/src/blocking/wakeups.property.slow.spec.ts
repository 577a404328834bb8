import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { revision } from '@kiwi/keyspace';
import { randomWaits } from '../testing/random-waits.ts';
import type { WaitingStep } from '../testing/random-waits.ts';
import { WaitingMember } from '../testing/waiting-member.ts';

const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 2) }, (_, i) => firstSeed + i);

function apply(member: WaitingMember, { node, afterMs, lines }: WaitingStep): void {
  member.nowMs += afterMs;
  member.applyFrom(node, lines);
}

const stateOf = (member: WaitingMember) => ({
  runs: member.runs,
  waiters: member.machine.waiters.list(),
  streams: ['s', 't', '__feed__:f'].map((key) => member.read(`XINFO STREAM ${key} FULL`)),
});

describe.each(seeds)('random waits (seed %d)', (seed) => {
  it.each([revision.eighth, revision.ninth])(
    'run alike in revision %d on a member that loads checkpoints',
    (rules) => {
      const random = new SeededRandom(seed);
      const steady = new WaitingMember(rules);
      const restarting = new WaitingMember(rules);
      for (const step of randomWaits(random, 300)) {
        for (const member of [steady, restarting]) apply(member, step);
        expect({ step, ...stateOf(restarting) }).toEqual({ step, ...stateOf(steady) });
        if (random.chance(0.1)) restarting.restart();
      }
    },
  );

  it('get the replies that they would get if each change ran them all', () => {
    const members = [new WaitingMember(revision.eighth), new WaitingMember()];
    // A needless run for one key may find something in another, or an idle entry, out of turn.
    for (const step of randomWaits(new SeededRandom(seed), 600, true)) {
      const [expected, found] = members.map((member) => {
        apply(member, step);
        const reserved = member.machine.waiters.list().map(({ reservation }) => reservation);
        return { step, reserved, replies: member.runs.filter(({ reply }) => reply !== '') };
      });
      expect(found).toEqual(expected);
    }
  });
});
