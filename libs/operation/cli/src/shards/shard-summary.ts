import { isAlive, isLeader, lagOf, quorumOf } from '@kiwi/admin-api/health';
import { counted, sumOf } from '@kiwi/kernel';
import { hotShards } from '@kiwi/sharding';
import type { ReshardProgress } from '@kiwi/sharding';
import { sizeText, table } from '../output.ts';
import { changeLines, isUneven } from './change-text.ts';
import type { ShardLayout, ShardMove } from './shard-layout.ts';
import type { ProcessView, ShardView } from './shard-views.ts';

/** A shard at a glance, as `kiwi status --json` shows it. Null: nobody has told. */
interface ShardFigures {
  readonly shard: number;
  readonly state: 'ok' | 'degraded' | 'no_leader' | 'no_majority';
  /** Its machine. */
  readonly leader: number | null;
  readonly voters: number;
  readonly voters_alive: number;
  /** The lag of the slowest voter. */
  readonly lag_entries: number | null;
  readonly keys: number | null;
  readonly data_bytes: number | null;
  readonly commands_per_second: number | null;
  readonly is_hot: boolean;
}

export interface ClusterSummary {
  readonly shards: readonly ShardFigures[];
  readonly machines: number;
  readonly processes: readonly ProcessView[];
  /** The members that are no voters yet. */
  readonly copies: readonly { shard: number; machine: number; lag_entries: number | null }[];
  readonly moves: readonly ShardMove[];
  /** Null if the cluster does not say. */
  readonly resharding: ReshardProgress | null;
}

export function summarize(
  layout: ShardLayout,
  views: readonly ShardView[],
  resharding: ReshardProgress | null,
): ClusterSummary {
  const loads = views.map(({ processes }) =>
    sumOfKnown(
      processes.map(({ member }) => member?.metrics?.get('kiwi_recent_commands_per_second')),
    ),
  );
  const areUneven = resharding !== null && isUneven(resharding);
  const hot = hotShards(
    layout.shards.map((one) =>
      areUneven || one.ranges.length === 0 ? null : (loads[one.shard] ?? null),
    ),
  );
  const shards = layout.shards.map(({ shard, members }): ShardFigures => {
    const { group, processes } = views[shard] as ShardView;
    const voters = group?.members.filter(({ member }) => member.role === 'voter') ?? [];
    const leader = processes.find(
      ({ member }) => group && member && isLeader(group, member) && isAlive(member),
    );
    const { state, alive } = quorumOf({
      processes: voters.map((one) => ({ role: 'voter', isAlive: isAlive(one) })),
      hasLeader: leader !== undefined,
    });
    const lags = voters.flatMap((one) => (group && lagOf(group, one)) ?? []);
    // Every member has a copy of the data, so only one counts.
    const copy = leader?.metrics ?? voters.find(({ metrics }) => metrics !== null)?.metrics;
    return {
      shard,
      state: state === 'ok' && lacksCopies(layout, shard) ? 'degraded' : state,
      leader: leader?.machine ?? null,
      voters: voters.length || members.filter(({ role }) => role === 'voter').length,
      voters_alive: alive,
      lag_entries: lags.length === 0 ? null : Math.max(...lags),
      keys: copy?.get('kiwi_keys') ?? null,
      data_bytes: copy?.get('kiwi_storage_data_bytes') ?? copy?.get('kiwi_keyspace_bytes') ?? null,
      commands_per_second: loads[shard] ?? null,
      is_hot: hot.includes(shard),
    };
  });
  const copies = layout.shards.flatMap(({ shard, members }) => {
    const { group, processes } = views[shard] as ShardView;
    return members
      .filter(({ role, is_standby }) => role !== 'voter' && !is_standby)
      .map(({ machine }) => {
        const member = processes.find((one) => one.machine === machine)?.member;
        return { shard, machine, lag_entries: group && member ? lagOf(group, member) : null };
      });
  });
  const processes = views.flatMap((view) => view.processes);
  const { machines, moves } = layout;
  return { shards, machines: machines.length, processes, copies, moves, resharding };
}

/** Whether there is a machine for a voter or a standby that the shard lacks. */
export function lacksCopies({ moves }: Pick<ShardLayout, 'moves'>, shard: number): boolean {
  return moves.some((move) => move.shard === shard && move.from === null);
}

function totalsOf({ shards, processes }: ClusterSummary) {
  const figures = [
    shards.map(({ keys }) => keys),
    shards.map(({ data_bytes }) => data_bytes),
    processes.map(({ metrics }) => metrics?.get('kiwi_connected_clients')),
    processes.map(({ metrics }) => metrics?.get('kiwi_recent_commands_per_second')),
  ];
  const [keys = null, data_bytes = null, clients = null, load = null] = figures.map(sumOfKnown);
  return {
    processes: processes.length,
    processes_answering: processes.filter(({ hasAnswered }) => hasAnswered).length,
    keys,
    data_bytes,
    clients,
    commands_per_second: load,
    is_complete: figures.flat().every((one) => typeof one === 'number'),
  };
}

export function summaryJson(summary: ClusterSummary): Readonly<Record<string, unknown>> {
  const { shards, copies, moves, resharding } = summary;
  return {
    totals: totalsOf(summary),
    overview: shards,
    rebalancing: { copies, moves },
    resharding: resharding?.change ?? null,
  };
}

export function summaryLines(summary: ClusterSummary): string[] {
  const { shards, machines, copies, moves, resharding } = summary;
  const totals = totalsOf(summary);
  const answering = `${totals.processes_answering} of ${totals.processes} processes answer`;
  const amounts = [
    `${counted(totals.keys, 'key')} in ${sizeText(totals.data_bytes)}`,
    counted(totals.clients, 'client'),
    `${counted(totals.commands_per_second, 'command')} per second`,
  ];
  return [
    `${counted(shards.length, 'shard')} on ${counted(machines, 'machine')}; ${answering}`,
    `${amounts.join(', ')}${totals.is_complete ? '' : ' (incomplete: some processes gave no figures)'}`,
    ...(resharding === null ? [] : changeLines(resharding)),
    ...copies.map(({ shard, machine, lag_entries }) => {
      const lag = lag_entries === null ? '' : `, with a lag of ${lag_entries}`;
      return `Rebalancing: shard ${shard} gets a copy on machine ${machine}${lag}`;
    }),
    ...(moves.length > 0 ? [`Not balanced: ${counted(moves.length, 'move')} to go`] : []),
  ];
}

export function summaryTable({ shards }: ClusterSummary): string {
  const rows = shards.map((one) => [
    String(one.shard),
    `${one.state.replace('_', ' ')}${one.is_hot ? ', hot' : ''}`,
    one.leader === null ? '-' : `machine ${one.leader}`,
    `${one.voters_alive}/${one.voters}`,
    String(one.lag_entries ?? '-'),
    String(one.keys ?? '-'),
    sizeText(one.data_bytes),
    String(one.commands_per_second ?? '-'),
  ]);
  return table([
    ['SHARD', 'STATE', 'LEADER', 'VOTERS', 'LAG', 'KEYS', 'DATA', 'COMMANDS/S'],
    ...rows,
  ]);
}

/** The sum of what is known, or null if nothing is. */
function sumOfKnown(values: readonly (number | null | undefined)[]): number | null {
  const known = values.filter((value) => typeof value === 'number');
  return known.length === 0 ? null : sumOf(known);
}
