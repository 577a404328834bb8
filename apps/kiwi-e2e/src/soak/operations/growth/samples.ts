import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ask } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import type { Stage } from '../../stage/stage.ts';
import type { Figures, Sample } from './comparison.ts';
import type { Probes } from './probes.ts';

const restarts = 3;

export const directoryOf = ({ cluster, nemesis, plan }: Stage, node: KiwiProcess): string =>
  join(cluster.directory, plan.nodes === 1 ? '' : `node-${nemesis.idOf(node)}`);

/** Measures these nodes and each of their processes, after a checkpoint. */
export async function sampleOf(stage: Stage, probes: Probes, nodes: readonly KiwiProcess[]) {
  const sample = new Map<string, Figures>();
  for (const node of nodes) {
    const reply = await ask(node, 'SAVE');
    if (reply !== 'OK') throw new Error(`SAVE has failed: ${JSON.stringify(reply)}`);
    const name = `node ${stage.nemesis.idOf(node)}`;
    const series = await metricsOf(node);
    probes.keep(`${name}.${Date.now()}.metrics`, series.join('\n'));
    const sizes = series.filter((line) => /^kiwi_checkpoint_bytes\b/.test(line));
    sample.set(name, {
      series: series.length,
      checkpoint: sum(sizes.map((line) => Number(line.split(' ').at(-1)))) || NaN,
      ...filesIn(directoryOf(stage, node)),
    });
    for (const [process, figures] of await probes.ask<Figures>(node, 'measure')) {
      sample.set(process, { ...sample.get(process), ...figures });
    }
    for (const [process, path] of await probes.ask<string>(node, 'snapshot')) {
      sample.set(process, { ...sample.get(process), heap: heapBytesIn(path) });
    }
  }
  return sample;
}

/**
 * Restarts a node several times, and takes the least CPU time that its processes have needed to get
 * ready. Unlike the time on the clock, that hardly depends on what else the machine does.
 */
export async function restartOf(stage: Stage, probes: Probes, node: KiwiProcess): Promise<Sample> {
  const { nemesis } = stage;
  let restart = Infinity;
  for (let i = 0; i < restarts; i++) {
    await nemesis.stop([node]);
    await nemesis.heal();
    const times = await probes.ask<number>(node, 'time');
    restart = Math.min(restart, Math.round(sum([...times.values()])));
  }
  nemesis.deeds.length = 0;
  return new Map([[`node ${nemesis.idOf(node)}`, { restart }]]);
}

interface HeapSnapshot {
  readonly snapshot: { readonly meta: { node_fields: string[]; node_types: [string[]] } };
  readonly nodes: readonly number[];
}

/**
 * The size of the program's objects. V8 goes on adding code and type feedback for a long time,
 * though the program limits how much, and only a snapshot tells all of that from the rest.
 */
function heapBytesIn(path: string): number {
  const { snapshot, nodes } = JSON.parse(readFileSync(path, 'latin1')) as HeapSnapshot;
  const { node_fields: fields, node_types: types } = snapshot.meta;
  const isCounted = types[0].map((type) => !['code', 'object shape', 'native'].includes(type));
  const type = fields.indexOf('type');
  const size = fields.indexOf('self_size');
  let bytes = 0;
  for (let at = 0; at < nodes.length; at += fields.length) {
    if (isCounted[nodes[at + type] as number] === true) bytes += nodes[at + size] as number;
  }
  return bytes;
}

/** Without those of Node.js, which adds series at the first garbage collection of each kind. */
async function metricsOf({ ports }: KiwiProcess): Promise<string[]> {
  const linesOf = async (port: number) => {
    const response = await fetch(`http://127.0.0.1:${port}/metrics`);
    if (!response.ok) throw new Error(`/metrics answers ${response.status}`);
    return (await response.text()).match(/^(?!nodejs_)\w.*/gm) ?? [];
  };
  return (await Promise.all(ports.map(linesOf))).flat();
}

/**
 * Folders count too. A standalone node shares its directory with those of the driver. The segments
 * of checkpoints are counted apart, because small ones are merged only when there are many.
 */
function filesIn(directory: string): Figures {
  const segments = new Map<string, number>();
  let files = 0;
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
    if (/^(probes|backup)\b/.test(name)) continue;
    if (!/\bsegment-\d+\.seg$/.test(name)) files++;
    else segments.set(dirname(name), (segments.get(dirname(name)) ?? 0) + 1);
  }
  return { files, segments: Math.max(0, ...segments.values()) };
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);
