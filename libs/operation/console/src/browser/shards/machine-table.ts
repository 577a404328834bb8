import type { NodeState } from '../console-data.ts';
import type { ClusterHistory } from '../live/cluster-history.ts';
import { problemsOf } from '../live/verdict.ts';
import { figureCells, figureTable } from '../overview/figure-table.ts';
import { processKey } from '../shards-data.ts';
import type { ConsoleMachine, ShardProcess, ShardsUpdate } from '../shards-data.ts';
import { element, setAttributes, setText } from '../view/dom.ts';
import {
  bytes,
  capital,
  count,
  duration,
  milliseconds,
  percent,
  plural,
  shortCount,
  unknown,
} from '../view/format.ts';
import { sumOf } from './data-totals.ts';
import { isMember, isReachable, processesOn, processRows } from './shard-facts.ts';

const columns = [
  ['state', 'Status'],
  ['leads', 'Leads'],
  ['commands', 'Commands/s'],
  ['data', 'Memory used'],
  ['disk', 'Disk used'],
  ['fsync', 'Fsync p99'],
  ['connected', 'Clients'],
  ['uptime', 'Uptime'],
] as const;

type Row = ReturnType<typeof rowOf>;

/** The machines, each with the sum of its processes. */
export class MachineTable {
  readonly #body = element('tbody');
  readonly root = figureTable('Machines', 'Machine', columns, this.#body);
  #rows: readonly Row[] = [];
  #machines = '';

  show(update: ShardsUpdate, history: ClusterHistory): void {
    const ids = update.machines.map(({ id }) => id);
    if (ids.join() !== this.#machines) {
      this.#machines = ids.join();
      this.#rows = ids.map(rowOf);
      this.#body.replaceChildren(...this.#rows.map(({ root }) => root));
    }
    for (const [i, machine] of update.machines.entries()) {
      const row = this.#rows[i];
      if (row !== undefined) fill(row, machine, update, history);
    }
  }
}

function rowOf(id: number) {
  const name = element('span', { class: 'member-name' }, `Machine ${id}`);
  const badge = element('span', { class: 'badge' }, 'Leaving');
  const address = element('a', { class: 'member-address' });
  const { cells, show } = figureCells('column', columns);
  const head = element('th', { scope: 'row' }, name, ' ', badge, address);
  return { root: element('tr', {}, head, ...cells), badge, address, show };
}

function fill(row: Row, machine: ConsoleMachine, update: ShardsUpdate, history: ClusterHistory) {
  const { id, address, zone, isSelf, isLeaving } = machine;
  const processes = processesOn(update, id);
  const states = processes.flatMap(({ state }) => state ?? []);
  const points = processes.flatMap(({ state }, shard) =>
    state === null ? [] : (history.latest(processKey(id, shard)) ?? []),
  );
  const [level, status] = statusOf(processes, machine);
  row.root.className = level;
  row.badge.hidden = !isLeaving;
  const facts = [address, zone && `zone ${zone}`, states[0]?.version, isSelf && 'this machine'];
  setText(row.address, facts.filter(Boolean).join(' · '));
  if (!isSelf) setAttributes(row.address, { href: consoleOf(machine, update) });
  const ifKnown = (text: () => string): string => (states.length === 0 ? unknown : text());
  const fsyncs = points.flatMap(({ diskMs }) => diskMs ?? []);
  const disks = states.flatMap(diskShare);
  const leads = processes.filter(({ role }) => role === 'leader').length;
  row.show({
    state: status,
    leads: `${leads} of ${plural(processes.filter(isMember).length, 'shard')}`,
    commands: ifKnown(() => shortCount(points.reduce((n, one) => n + one.reads + one.writes, 0))),
    data: ifKnown(() => bytes(sumOf(states, (state) => state.memoryBytes))),
    disk: disks.length === 0 ? unknown : percent(Math.max(...disks)),
    fsync: milliseconds(fsyncs.length === 0 ? null : Math.max(...fsyncs)),
    connected: ifKnown(() => count(sumOf(states, (state) => state.clients))),
    uptime: ifKnown(() => duration(Math.max(...states.map(({ uptimeMs }) => uptimeMs)))),
  });
}

function statusOf(
  processes: readonly ShardProcess[],
  { hasShards }: ConsoleMachine,
): readonly [level: string, text: string] {
  const away = processes.filter((one) => !isReachable(one)).length;
  if (away === processes.length) return ['trouble', 'Unreachable'];
  if (away > 0) return ['trouble', `${away} of ${processes.length} unreachable`];
  const [problem] = processes.flatMap(({ state }) => problemsOf(state));
  if (problem !== undefined) return ['attention', capital(problem.brief)];
  return hasShards ? ['healthy', 'Healthy'] : ['attention', 'Without shards'];
}

const diskShare = ({ diskBytes, diskUsedBytes }: NodeState): readonly number[] =>
  diskBytes === null || diskUsedBytes === null ? [] : [diskUsedBytes / diskBytes];

/** If HTTP has ports of its own, they are probably the same on all machines. */
function consoleOf({ address }: ConsoleMachine, update: ShardsUpdate): string {
  const { machines } = update;
  const ownPort = machines.find(({ isSelf }) => isSelf)?.address.replace(/.*:/, '');
  const offset = Number(location.port) - Number(ownPort ?? location.port);
  const isShared = offset >= 0 && offset < processRows(update).length;
  return `${location.protocol}//${isShared ? address : address.replace(/\d+$/, location.port)}/`;
}
