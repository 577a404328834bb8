import { describe, expect, it } from '@jest/globals';
import { metricsOf } from '@kiwi/admin-api/health';
import type { MemberView, NodeStatus } from '@kiwi/admin-api/health';
import type { ReshardProgress } from '@kiwi/sharding';
import { madeUpProgress } from '../testing/made-up-change.ts';
import type { LargeSlot } from './large-slots.ts';
import type { ShardLayout } from './shard-layout.ts';
import { examineShards } from './shard-rules.ts';
import { summarize, summaryLines, summaryTable } from './shard-summary.ts';
import type { ShardView } from './shard-views.ts';

interface State {
  /** Processes as `machine/shard`. */
  readonly silent?: RegExp;
  /** Of each member of each shard. */
  readonly loads?: readonly number[];
  /** Whether machine 4, which only forwards otherwise, is a learner of shard 2. */
  readonly isMoving?: boolean;
  /** Whether machines 1 and 2 run a fourth process. */
  readonly hasSpares?: boolean;
  readonly resharding?: ReshardProgress;
  readonly slots?: readonly LargeSlot[];
  readonly hasPinned?: boolean;
}

const machines = [1, 2, 3, 4];
const shards = [0, 1, 2];

function membersOf(shard: number, { isMoving }: State) {
  return machines
    .filter((machine) => machine < 4 || (isMoving === true && shard === 2))
    .map((machine) => ({ machine, role: machine < 4 ? 'voter' : 'learner' }));
}

/** Machine 1 leads. Each member has 10 keys and one client. */
function viewOf(shard: number, state: State): ShardView {
  const known = { mode: 'cluster', version: '1', leader_id: 1, last_index: 500, members: [] };
  const status = known as Partial<NodeStatus> as NodeStatus;
  const processes = machines.map((machine) => {
    const role = membersOf(shard, state)[machine - 1]?.role;
    const hasAnswered = state.silent?.test(`${machine}/${shard}`) !== true;
    const figures = {
      kiwi_keys: role ? 10 : 0,
      kiwi_keyspace_bytes: 2 ** 20,
      kiwi_connected_clients: 1,
      kiwi_recent_commands_per_second: (role && state.loads?.[shard]) || 0,
      kiwi_backup_copying: Number(machine === 1),
    };
    const metrics = hasAnswered
      ? metricsOf(Object.entries(figures).map(([name, value]) => [name, '', value]))
      : null;
    const member: MemberView = {
      member: {
        node_id: machine,
        address: `m${machine}:${7379 + shard}`,
        role: role === 'voter' ? 'voter' : 'learner',
        round_trip_ms: null,
        is_self: false,
        health: hasAnswered ? 'healthy' : 'failed',
        last_contact_ms: 0,
        match_index: role === 'voter' ? 500 : 100,
        is_leader: machine === 1,
      },
      status: hasAnswered ? status : null,
      readiness: hasAnswered ? { status: 'ready' } : null,
      metrics,
      refusal: null,
    };
    return { machine, hasAnswered, metrics, member: role ? member : null };
  });
  return { group: { status, members: processes.flatMap(({ member }) => member ?? []) }, processes };
}

function look(state: State) {
  const layout: ShardLayout = {
    replicas: 3,
    machines: machines.map((id) => ({
      id,
      address: `m${id}:7379`,
      zone: '',
      is_leaving: false,
      processes: shards.length,
    })),
    shards: shards.map((shard) => {
      return {
        shard,
        ranges: [{ first: 0, last: 0 }],
        leader: 1,
        members: membersOf(shard, state),
      };
    }),
    moves: [],
  };
  const views = shards.map((shard) => viewOf(shard, state));
  const { hasSpares = false, resharding = null, hasPinned = false } = state;
  const slots = { largest: state.slots ?? [], hasPinned };
  if (hasSpares) {
    const processes = viewOf(3, state).processes.slice(0, 2);
    views.push({ group: null, processes: processes.map((one) => ({ ...one, member: null })) });
  }
  const summary = summarize(layout, views, resharding);
  return {
    status: [...summaryLines(summary), summaryTable(summary)].join('\n'),
    findings: examineShards({ layout, views, resharding, slots }, 0).map(({ what }) => what),
  };
}

describe('kiwi status and kiwi doctor with shards', () => {
  it('count the keys of one copy, and the clients and load of all processes', () => {
    const { status, findings } = look({ loads: [1_000, 1_000, 2_000] });
    expect(status).toContain('3 shards on 4 machines; 12 of 12 processes answer\n');
    expect(status).toContain('30 keys in 3.0 MiB, 12 clients, 12000 commands per second\n');
    expect(findings).toEqual([]);
  });

  it('name a dead machine once, and say that the totals are incomplete', () => {
    const { status, findings } = look({ silent: /^3/ });
    expect(status).toMatch(/9 of 12 processes answer\n30 keys .*incomplete/);
    expect(status).toMatch(/^2 +degraded +machine 1 +2\/3/m);
    expect(findings).toEqual([
      'Machine 3 (m3:7379) is unreachable.',
      'All shards: 2 of 3 voters are reachable.',
    ]);
  });

  it('do not show a dead leader as the leader', () => {
    expect(look({ silent: /^1\/1/ }).status).toMatch(/^1 +no leader +- +2\/3 +0 +10 /m);
    expect(look({ silent: /^[12]\/1/ }).status).toMatch(/^1 +no majority/m);
  });

  it('miss a process that only forwards', () => {
    expect(look({ silent: /^4\/1/ }).findings).toEqual([
      'Machine 4 (m4:7379) is unreachable for shard 1.',
    ]);
  });

  it('mark a hot shard', () => {
    const { status, findings } = look({ loads: [100, 2_000, 100] });
    expect(status).toMatch(/^1 +ok, hot .* 6000$/m);
    expect(findings).toEqual([expect.stringContaining('Shard 1 runs 6000 commands per second')]);
  });

  it('name the busiest slot of a hot shard', () => {
    const slots = [7000, 7001].map(
      (slot) => ({ shard: 1, slot, figure: 'cpu-usec', value: slot }) as const,
    );
    expect(look({ loads: [100, 2_000, 100], slots }).findings).toEqual([
      expect.stringContaining('Slot 7001 has been its busiest.'),
    ]);
  });

  it('show a move that is under way', () => {
    const { status, findings } = look({ isMoving: true });
    expect(status).toContain('Rebalancing: shard 2 gets a copy on machine 4, with a lag of 400');
    expect(findings).toEqual(['Shard 2 is being copied to machine 4.']);
  });
});

describe('processes beyond the shards', () => {
  it('count, on the machines that run them, and need no voters', () => {
    const { status, findings } = look({ hasSpares: true });
    expect(status).toContain('3 shards on 4 machines; 14 of 14 processes answer\n30 keys');
    expect(findings).toEqual([]);
  });

  it('do not hide that a whole machine is silent', () => {
    expect(look({ hasSpares: true, silent: /^4|2\/3/ }).findings).toEqual([
      'Machine 2 (m2:7379) is unreachable for shard 3.',
      'Machine 4 (m4:7379) is unreachable.',
    ]);
  });
});

describe('a change of the number of shards', () => {
  const uneven = [14_336, 1_024, 1_024];
  const loads = [2_000, 100, 100];

  it('is shown, and is no problem while it advances', () => {
    const { status, findings } = look({ loads, resharding: madeUpProgress({ to: 3 }, uneven) });
    expect(status).toContain('Resharding from 1 to 3 shards. 25 %, about 12 s left');
    expect(findings).toEqual([]);
  });

  it('is a finding while it waits', () => {
    const resharding = madeUpProgress({ to: 3, waiting: 'shard 2 has no room' }, uneven);
    expect(look({ resharding }).findings).toEqual([
      'Resharding from 1 to 3 shards is waiting: shard 2 has no room.',
    ]);
  });

  it('is a finding if it was stopped with unequal shares', () => {
    const stopped = (counts: number[]) => madeUpProgress({ to: 3, phase: 'stopped' }, counts);
    const { status, findings } = look({ loads, resharding: stopped(uneven) });
    expect(status).toContain('was stopped halfway. "kiwi reshard 3" completes it');
    expect(findings).toEqual(['Resharding from 1 to 3 shards was stopped halfway.']);
    expect(look({ resharding: stopped([5461, 5461, 5462]) }).findings).toEqual([]);
  });
});

describe('far more than a share', () => {
  const withKeys = (...keys: number[]): ReshardProgress => {
    const { shards } = madeUpProgress(null, [5461, 5461, 5462]);
    return { change: null, shards: shards.map((one, i) => ({ ...one, keys: keys[i] ?? null })) };
  };
  const slot = (value: number): LargeSlot[] => [
    { shard: 1, slot: 7000, figure: 'key-count', value },
  ];

  it('is found in a shard, unless that is small', () => {
    expect(look({ resharding: withKeys(1e5, 3e5, 1e5), slots: slot(20_000) }).findings).toEqual([
      'Shard 1 has 300000 keys, far more than the others.',
    ]);
    expect(look({ resharding: withKeys(10, 90_000, 10), slots: slot(89_000) }).findings).toEqual(
      [],
    );
  });

  it('is expected of a shard with pinned databases', () => {
    const resharding = withKeys(1e6, 1e5, 1e5);
    expect(look({ resharding }).findings).toHaveLength(1);
    expect(look({ resharding, hasPinned: true }).findings).toEqual([]);
  });

  it('is found in a slot, which explains its shard', () => {
    expect(look({ resharding: withKeys(1e5, 3e5, 1e5), slots: slot(2e5) }).findings).toEqual([
      'Slot 7000 in shard 1 has 200000 keys, far more than its share.',
    ]);
    expect(look({ resharding: withKeys(1e8, 1e8, 1e8), slots: slot(2e5) }).findings).toEqual([]);
  });
});
