import { combine, sum } from '../live/cluster-history.ts';
import type { ClusterHistory } from '../live/cluster-history.ts';
import { figureCells } from '../overview/figure-table.ts';
import { Sparkline } from '../overview/sparkline.ts';
import { processKey } from '../shards-data.ts';
import type { ConsoleShard, ShardProcess, ShardsUpdate } from '../shards-data.ts';
import { element, setAttributes, setText } from '../view/dom.ts';
import { bytes, milliseconds, shortCount, unknown } from '../view/format.ts';
import { dataOf } from './data-totals.ts';
import { slotsNamed } from './names.ts';
import { ProcessTile } from './process-tile.ts';
import { isMember, isStopped } from './shard-facts.ts';

const figures = [
  ['load', 'Commands/s'],
  ['latency', 'Write p99'],
  ['keys', 'Keys'],
  ['memory', 'Memory'],
] as const;

const marks: Readonly<Record<ConsoleShard['condition'], string>> = {
  led: '',
  leaderless: 'No leader',
  silent: 'No answer',
  unknown: 'Unknown',
};

/** Machines by shards: a row for each shard, with a tile for its process on each machine. */
export class ShardGrid {
  readonly root: HTMLElement;
  readonly #table = element('table', { class: 'shards' });
  #rows: readonly ShardRow[] = [];
  /** The machines and the number of shards for which the rows were built. */
  #shape = '';

  constructor() {
    // Many machines need more width than the page has, and the keyboard must be able to scroll.
    const attributes = { class: 'scrolls', tabindex: '0', role: 'group', 'aria-label': 'Shards' };
    const content = element('div', attributes, this.#table);
    this.root = element('section', { class: 'panel wide' }, element('h2', {}, 'Shards'), content);
  }

  show(update: ShardsUpdate, history: ClusterHistory): void {
    const machines = update.machines.map(({ id }) => id);
    const shape = `${machines.join()} ${update.shards.length}`;
    if (shape !== this.#shape) this.#build(machines, update.shards);
    this.#shape = shape;
    const loads = update.shards.map(({ index, processes }) => {
      const keys = processes.map(({ machine }) => processKey(machine, index));
      return combine(
        keys.map((key) => history.series(key, ({ reads, writes }) => reads + writes)),
        sum,
      );
    });
    // All lines have one scale, so that a busy shard stands out.
    const top = Math.max(...loads.map((load) => Sparkline.topOf(load)));
    for (const [i, shard] of update.shards.entries()) {
      this.#rows[i]?.show(shard, update, history);
      this.#rows[i]?.sparkline.show(loads[i] ?? [], top);
    }
  }

  #build(machines: readonly number[], shards: readonly ConsoleShard[]): void {
    this.#rows = shards.map((shard) => new ShardRow(shard));
    const head = (name: string, title: string) =>
      element('th', { scope: 'col', class: `shard-${name}` }, title);
    const heads = [
      head('name', 'Shard'),
      ...figures.map(([name, title]) => head(name, title)),
      ...machines.map((id) => head('process', `Machine ${id}`)),
    ];
    this.#table.replaceChildren(
      element('thead', {}, element('tr', {}, ...heads)),
      element('tbody', {}, ...this.#rows.map(({ root }) => root)),
    );
  }
}

class ShardRow {
  readonly root: HTMLElement;
  readonly sparkline = new Sparkline();
  readonly #mark = element('span', { class: 'badge' });
  readonly #slots = element('small');
  readonly #figures = figureCells('shard', figures, this.sparkline.root);
  readonly #tiles: readonly ProcessTile[];

  constructor({ index, processes }: ConsoleShard) {
    this.#tiles = processes.map(({ machine }) => new ProcessTile(machine));
    const name = element('span', { class: 'member-name' }, `Shard ${index}`);
    const { cells } = this.#figures;
    const head = element('th', { scope: 'row' }, name, ' ', this.#mark, ' ', this.#slots);
    this.root = element('tr', {}, head, ...cells, ...this.#tiles.map(({ root }) => root));
  }

  show(shard: ConsoleShard, update: ShardsUpdate, history: ClusterHistory): void {
    const { index, condition, isHot, load, processes, term } = shard;
    const moves = update.moves.filter((move) => move.shard === index);
    const pointOf = ({ machine, state }: ShardProcess) =>
      state === null ? null : history.latest(processKey(machine, index));
    const mark = marks[condition] || (isHot ? 'Hot' : '');
    const level = isStopped(shard) ? 'trouble' : mark === '' ? 'healthy' : 'attention';
    setAttributes(this.root, { 'data-level': level });
    setText(this.#slots, slotsNamed(shard));
    setText(this.#mark, mark);
    this.#mark.hidden = mark === '';
    const data = dataOf(shard, history);
    const latencies = processes.filter(isMember).flatMap((one) => pointOf(one)?.writeMs?.p99 ?? []);
    this.#figures.show({
      load: load === null ? unknown : shortCount(load),
      latency: milliseconds(latencies.length === 0 ? null : Math.max(...latencies)),
      keys: data === null ? unknown : shortCount(data.keys),
      memory: data === null ? unknown : bytes(data.memoryBytes),
    });
    for (const [i, process] of processes.entries()) {
      this.#tiles[i]?.show({
        term,
        process,
        point: pointOf(process),
        moves,
      });
    }
  }
}
