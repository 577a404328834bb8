import { describe, expect, it } from '@jest/globals';
import { MemberLifecycle } from './member-lifecycle.ts';
import { dataStates, hasGivenUpData, refusesClients, serviceStates } from './member-state.ts';
import type { MemberEnd, MemberState } from './member-state.ts';
import { step } from './step.ts';
import type { MemberEvent } from './step.ts';

const error = new Error('The disk has failed.');
const both = [false, true];
const observations = both.flatMap((hasRole) =>
  both.flatMap((hasApplied) =>
    both.map((isHeldBack): MemberEvent => {
      return { type: 'shardObserved', facts: { hasRole, hasApplied, isHeldBack } };
    }),
  ),
);
/** The compiler asks for each type of event. */
const eventsByType: Record<MemberEvent['type'], readonly MemberEvent[]> = {
  directoryReplaced: [{ type: 'directoryReplaced' }],
  rebuilt: [{ type: 'rebuilt' }],
  outvoted: [{ type: 'outvoted' }],
  contradicted: [{ type: 'contradicted' }],
  leaderFound: [{ type: 'leaderFound' }],
  onlyMemberLeft: [{ type: 'onlyMemberLeft' }],
  divergedDataGivenUp: [{ type: 'divergedDataGivenUp' }],
  oldCopyGivenUp: [{ type: 'oldCopyGivenUp' }],
  repairPrepared: [{ type: 'repairPrepared' }],
  founded: [{ type: 'founded' }],
  shardsExpected: [{ type: 'shardsExpected' }],
  shardObserved: observations,
  outdated: [{ type: 'outdated' }],
  shutdownRequested: [{ type: 'shutdownRequested' }],
  signalled: [{ type: 'signalled', signal: 'SIGTERM' }],
  superseded: [{ type: 'superseded', error }],
  failed: [{ type: 'failed', error }],
};
const ends: readonly (MemberEnd | null)[] = [
  null,
  { action: 'stop', reason: 'SIGINT' },
  { action: 'restart', reason: 'repair' },
  { action: 'rejoinWithShards', reason: 'repair' },
  { action: 'replace' },
];
const states = both.flatMap((hasShards) =>
  dataStates.flatMap((data) =>
    serviceStates.flatMap((service) =>
      ends.map((end): MemberState => Object.freeze({ hasShards, data, service, end })),
    ),
  ),
);
const steps = states.flatMap((before) =>
  Object.values(eventsByType)
    .flat()
    .map((event) => {
      const { state: after, effects } = step(before, event);
      return { before, event, after, effects };
    }),
);
type Pair = (typeof steps)[number];

function distinct(lines: readonly string[]): string[] {
  return [...new Set(lines)].sort();
}

function expectOfAll(holds: (pair: Pair) => boolean): void {
  expect(steps.filter((pair) => !holds(pair))).toEqual([]);
}

describe('of all pairs of state and event', () => {
  it('only these change what is known of the data', () => {
    const lines = steps
      .filter(({ before, after }) => before.data !== after.data)
      .map(({ before, event, after }) => `${event.type}: ${before.data} > ${after.data}`);
    expect(distinct(lines)).toEqual([
      'contradicted: sound > forked',
      'directoryReplaced: sound > rebuilding',
      'divergedDataGivenUp: diverged > discarded',
      'divergedDataGivenUp: forked > discarded',
      'divergedDataGivenUp: oldCopy > discarded',
      'divergedDataGivenUp: rebuilding > discarded',
      'divergedDataGivenUp: sound > discarded',
      'leaderFound: forked > sound',
      'oldCopyGivenUp: diverged > discarded',
      'oldCopyGivenUp: forked > oldCopy',
      'oldCopyGivenUp: rebuilding > oldCopy',
      'oldCopyGivenUp: sound > oldCopy',
      'onlyMemberLeft: diverged > sound',
      'outvoted: oldCopy > discarded',
      'outvoted: rebuilding > diverged',
      'outvoted: sound > diverged',
      'rebuilt: rebuilding > sound',
    ]);
  });

  it.each([
    [
      false,
      [
        'divergedDataGivenUp: restart',
        'failed: stop',
        'founded: restart',
        'oldCopyGivenUp: restart',
        'repairPrepared: restart',
        'shardsExpected: rejoinWithShards',
        'shutdownRequested: stop',
        'signalled: stop',
        'superseded: stop',
      ],
    ],
    [
      true,
      [
        'divergedDataGivenUp: stop',
        'failed: stop',
        'oldCopyGivenUp: stop',
        'outdated: replace',
        'repairPrepared: stop',
        'signalled: stop',
        'superseded: stop',
      ],
    ],
  ])('these end a run in any state, and no others (shards: %s)', (hasShards, expected) => {
    const running = steps.filter(({ before }) => before.hasShards === hasShards && !before.end);
    const lines = distinct(
      running.map(({ event, after }) => `${event.type}: ${after.end?.action ?? ''}`),
    );
    expect(lines.filter((line) => !line.endsWith(' '))).toEqual(expected);
    expect(lines).toHaveLength(Object.keys(eventsByType).length);
  });

  it('none changes an end, except that a restart becomes one with shards', () => {
    expectOfAll(
      ({ before: { end }, event, after }) =>
        end === null ||
        after.end === end ||
        (end.action === 'restart' && event.type === 'shardsExpected'),
    );
  });

  it('none takes back data that were given up, or lets the run go on without them', () => {
    expectOfAll(({ before, after }) => !hasGivenUpData(before) || hasGivenUpData(after));
    expectOfAll(
      ({ before, after }) => hasGivenUpData(before) || !hasGivenUpData(after) || !!after.end,
    );
  });

  it('none sends clients to a member that has diverged or forked, lacks a role or is behind', () => {
    expectOfAll(({ before, event, after }) => {
      if (event.type !== 'shardObserved' || !before.hasShards) {
        return after.service === before.service;
      }
      const { hasRole, hasApplied, isHeldBack } = event.facts;
      const isBehind = before.service === 'catchingUp' && !hasApplied;
      const mayServe = hasRole && !isHeldBack && !isBehind && !refusesClients(before);
      return (after.service === 'serving') === mayServe;
    });
  });

  it('each has the effects of its change, and no others', () => {
    expectOfAll(({ before, event, after, effects }) => {
      const becomes = (data: MemberState['data']) => before.data !== data && after.data === data;
      const stopsAll = event.type === 'shutdownRequested' || event.type === 'superseded';
      const expected = [
        becomes('rebuilding') && 'recordRebuild',
        becomes('sound') && before.data === 'rebuilding' && 'finishRebuild',
        becomes('diverged') && 'askForRebuild',
        (before.service === 'serving') !== (after.service === 'serving') && 'rerouteClients',
        before.hasShards && stopsAll && 'stopMachine',
        before.end === null && after.end !== null && 'end',
      ];
      return effects.join() === expected.filter(Boolean).join();
    });
  });
});

describe('a lifecycle', () => {
  const running: MemberState = { hasShards: true, data: 'sound', service: 'serving', end: null };

  it('ends with a repair, although Raft then fails on the data that were given up', async () => {
    const lifecycle = new MemberLifecycle(running);
    lifecycle.dispatch({ type: 'oldCopyGivenUp' });
    lifecycle.dispatch({ type: 'failed', error });
    expect(await lifecycle.ended).toEqual({ action: 'stop', reason: 'repair' });
  });

  it('keeps an effect for a handler that comes later', () => {
    const lifecycle = new MemberLifecycle(running);
    const calls: string[] = [];
    lifecycle.dispatch({ type: 'shutdownRequested' });
    lifecycle.on('stopMachine', () => calls.push('stopMachine'));
    lifecycle.on('askForRebuild', () => calls.push('askForRebuild'));
    expect(calls).toEqual(['stopMachine']);
  });
});
