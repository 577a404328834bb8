import type { ConsoleMember, ConsoleUpdate, NodeState } from '../console-data.ts';
import type { ClusterHistory } from '../live/cluster-history.ts';
import { isUp, problemsOf } from '../live/verdict.ts';
import { element, setAttributes, setText } from '../view/dom.ts';
import {
  bytes,
  capital,
  count,
  duration,
  milliseconds,
  percent,
  shortCount,
  unknown,
} from '../view/format.ts';
import { figureCells, figureTable } from './figure-table.ts';
import { Sparkline } from './sparkline.ts';

const columns = [
  ['state', 'Status'],
  ['load', 'Commands/s'],
  ['latency', 'Write p99'],
  ['lag', 'Lag'],
  ['trip', 'Round trip'],
  ['memory', 'Memory used'],
  ['disk', 'Disk used'],
  ['fsync', 'Fsync p99'],
  ['clients', 'Clients'],
  ['uptime', 'Uptime'],
] as const;

type Column = (typeof columns)[number][0];

interface Row {
  readonly root: HTMLTableRowElement;
  readonly address: HTMLElement;
  readonly role: HTMLElement;
  readonly show: (texts: Readonly<Record<Column, string>>) => void;
  readonly line: Sparkline;
}

interface KnownMembers {
  readonly leader: ConsoleMember | undefined;
  readonly self: ConsoleMember | undefined;
}

/** The members, each with what it does now. */
export class MemberTable {
  readonly #body = element('tbody');
  readonly root = figureTable('Members', 'Member', columns, this.#body);
  readonly #rows = new Map<number, Row>();

  show(update: ConsoleUpdate, history: ClusterHistory): void {
    const known = {
      leader: update.members.find(({ isLeader }) => isLeader),
      self: update.members.find(({ isSelf }) => isSelf),
    };
    for (const [id, { root }] of this.#rows) {
      if (update.members.some((member) => member.id === id)) continue;
      root.remove();
      this.#rows.delete(id);
    }
    for (const member of update.members) {
      const row = this.#rows.get(member.id) ?? this.#add(member.id);
      fill(row, member, known, history);
    }
  }

  #add(id: number): Row {
    const name = element('span', { class: 'member-name' }, `Node ${id}`);
    const address = element('a', { class: 'member-address' });
    const role = element('span', { class: 'badge' });
    const line = new Sparkline();
    const { cells, show } = figureCells('column', columns, line.root);
    const root = element(
      'tr',
      {},
      element('th', { scope: 'row' }, name, ' ', role, address),
      ...cells,
    );
    const row = { root, address, role, show, line };
    this.#rows.set(id, row);
    this.#body.append(root);
    return row;
  }
}

function fill(
  { root, address, role, show, line }: Row,
  member: ConsoleMember,
  { leader, self }: KnownMembers,
  history: ClusterHistory,
): void {
  const { id, state, isSelf, isLeader } = member;
  const point = history.latest(String(id));
  const problem = problemsOf(state)[0];
  const level = problem === undefined ? 'healthy' : 'attention';
  root.className = isUp(member) ? level : 'trouble';
  const release = state === null ? '' : ` · ${state.version}`;
  setText(address, `${member.address}${release}${isSelf ? ' · this node' : ''}`);
  if (!isSelf) setAttributes(address, { href: consoleOf(member, self) });
  setText(role, isLeader ? 'Leader' : capital(member.role));
  setAttributes(role, { 'data-role': isLeader ? 'leader' : member.role });
  const trouble = isUp(member) ? capital(problem?.brief ?? 'healthy') : 'Unreachable';
  show({
    state: trouble,
    load: point === null ? unknown : shortCount(point.reads + point.writes + point.others),
    latency: milliseconds(point?.writeMs?.p99 ?? null),
    lag: isLeader ? unknown : lagOf(id, leader?.state ?? null),
    trip: isSelf || !isUp(member) ? unknown : milliseconds(member.roundTripMs),
    memory: state === null ? unknown : bytes(state.memoryBytes),
    disk:
      state === null || state.diskBytes === null || state.diskUsedBytes === null
        ? unknown
        : percent(state.diskUsedBytes / state.diskBytes),
    fsync: milliseconds(point?.diskMs ?? null),
    clients: state === null ? unknown : clients(state),
    uptime: state === null ? unknown : duration(state.uptimeMs),
  });
  const load = history.series(String(id), ({ reads, writes, others }) => reads + writes + others);
  line.show(load);
}

/**
 * Members know each other by the port of Raft. If HTTP has a port of its own, it is probably the
 * same for all of them.
 */
function consoleOf({ address }: ConsoleMember, self: ConsoleMember | undefined): string {
  const isShared = self === undefined || self.address.endsWith(`:${location.port}`);
  const host = isShared ? address : address.replace(/\d+$/, location.port);
  return `${location.protocol}//${host}/`;
}

const clients = ({ clients: all, blockedClients }: NodeState): string =>
  blockedClients === 0 ? count(all) : `${count(all)} (${count(blockedClients)} blocked)`;

function lagOf(id: number, leader: NodeState | null): string {
  const entries = leader?.lagEntries[id];
  const ms = leader?.standbyLagMs[id];
  if (ms !== undefined) return `${(ms / 1000).toFixed(1)} s`;
  if (entries === undefined) return unknown;
  return entries === 1 ? '1 entry' : `${shortCount(entries)} entries`;
}
