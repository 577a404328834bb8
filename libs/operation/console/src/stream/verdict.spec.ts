import { describe, expect, test } from '@jest/globals';
import type { ConsoleMember, ConsoleUpdate, NodeState } from '../browser/console-data.ts';
import { verdictOf } from '../browser/live/verdict.ts';
import { withFindings } from './state-findings.ts';

const state: NodeState = {
  version: '0.1.0',
  uptimeMs: 1000,
  loading: false,
  suspended: null,
  warnings: [],
  clients: 0,
  blockedClients: 0,
  memoryBytes: 10,
  memoryBytesMax: 100,
  diskBytes: 100,
  diskUsedBytes: 50,
  hits: 0,
  misses: 0,
  evicted: 0,
  slowCallId: -1,
  lagEntries: {},
};

function cluster(
  size: number,
  failed: readonly number[] = [],
  change: Partial<ConsoleUpdate> = {},
  ofNode2: Partial<NodeState> = {},
): ConsoleUpdate {
  const members = Array.from({ length: size }, (_, i): ConsoleMember => {
    const id = i + 1;
    return {
      id,
      address: `10.0.0.${id}:7379`,
      role: 'voter',
      health: failed.includes(id) ? 'failed' : 'healthy',
      isLeader: id === 1,
      isSelf: id === 1,
      roundTripMs: null,
      state: withFindings(id === 2 ? { ...state, ...ofNode2 } : state, id, `10.0.0.${id}:7379`),
    };
  });
  const rest = { atMs: 0, isFirst: true, term: 1, leaderId: 1, mode: 'cluster' } as const;
  return { ...rest, points: {}, events: [], members, ...change };
}

const finding = (code: string) =>
  cluster(
    3,
    [],
    {},
    { findings: [{ code, severity: 'warning', what: 'What.', why: 'Why.', advice: 'Do.' }] },
  );

describe('the first line of the page', () => {
  test.each([
    [
      'three members that work',
      cluster(3),
      'healthy',
      'All 3 members are healthy',
      /One voter may fail/,
    ],
    ['five members', cluster(5), 'healthy', 'All 5 members are healthy', /2 voters may fail/],
    ['two members', cluster(2), 'healthy', 'All 2 members are healthy', /If another voter fails/],
    [
      'one node',
      cluster(1, [], { mode: 'standalone' }),
      'healthy',
      'This node is healthy',
      /Standalone/,
    ],
    ['one silent', cluster(3, [2]), 'attention', 'Node 2 is unreachable', /2 of 3 .+ stop\.$/],
    [
      'two silent of five',
      cluster(5, [2, 4]),
      'attention',
      'Nodes 2 and 4 are unreachable',
      /3 of 5/,
    ],
    [
      'no majority',
      cluster(3, [2, 3], { leaderId: null }),
      'trouble',
      'The cluster has no leader',
      /1 of 3 voters are up, and 2 are needed/,
    ],
    [
      'an election',
      cluster(3, [2], { leaderId: null }),
      'trouble',
      'The cluster has no leader',
      /An election is in progress/,
    ],
    ['no members', cluster(0), 'attention', 'This node is not a member of a cluster', /kiwi add/],
    [
      'a disk that refuses writes',
      cluster(3, [], {}, { suspended: 'ENOSPC' }),
      'attention',
      'Member 2 (10.0.0.2:7379) is not serving clients: ENOSPC',
      /clients get errors/,
    ],
    [
      'a disk that is nearly full',
      cluster(3, [], {}, { diskUsedBytes: 95 }),
      'attention',
      'Member 2 (10.0.0.2:7379) has a disk that is 95 % full',
      /add space/,
    ],
    [
      'memory that is nearly full',
      cluster(3, [], {}, { memoryBytes: 95 }),
      'attention',
      'Member 2 (10.0.0.2:7379) uses 95 % of the memory for data',
      /evicts keys/,
    ],
    [
      'a wrong clock',
      cluster(3, [], {}, { warnings: ['its clock is wrong'] }),
      'attention',
      'Member 2 (10.0.0.2:7379) warns: its clock is wrong',
      /Clocks/,
    ],
    ['a finding of the member itself', finding('disk_damaged'), 'attention', 'What', /^Why. Do.$/],
    [
      'a finding about the setup',
      finding('no_backup'),
      'healthy',
      'All 3 members are healthy',
      /One voter/,
    ],
  ])('with %s', (_case, update, level, title, detail) => {
    expect(verdictOf(update)).toEqual({ level, title, detail: expect.stringMatching(detail) });
  });
});
