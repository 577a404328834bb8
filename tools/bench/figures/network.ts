import { at } from '../../common/lists.ts';
import { grouped } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { clientsOf } from '../network/trial.ts';
import type { NetworkFigures, NetworkResults } from '../network/trial.ts';
import { colours, renderChart } from './chart.ts';

function cell(figures: NetworkFigures | null) {
  if (figures === null) return '';
  const { rate, p50Ms, p99Ms } = figures;
  return `${grouped(rate)} (${p50Ms.toFixed(1)} / ${p99Ms.toFixed(1)})`;
}

/** The block of the page and the README's chart, from the file of `bench -- network`. */
export function renderNetwork({ loads, results }: NetworkResults) {
  const names = results.map(({ name }) => name);
  const runs = loads.map((load, i) => ({
    ...load,
    all: results.map(({ figures }) => at(figures, i)),
  }));

  const rows = runs.map(({ roundTripMs, realMs, all, ...load }, i) => [
    roundTripMs === runs[i - 1]?.roundTripMs ? '' : `${roundTripMs} ms (${realMs.toFixed(1)})`,
    clientsOf(load),
    ...all.map(cell),
  ]);
  const chart = renderChart({
    title: 'Three nodes of Kiwi beside three of etcd and of Redis',
    caption:
      'Three nodes each: requests per second of 50 clients without pipelines, by round trip between the nodes',
    series: [
      [at(names, 0), colours.green],
      [at(names, 1), colours.blue],
      [`${names[2]} with WAITAOF (no linearizable reads)`, colours.red],
    ],
    groups: Object.entries({ write: 'Writes', read: 'Reads' }).flatMap(([kind, label]) =>
      runs
        .filter((run) => run.kind === kind && run.place === 'leader' && run.clients === 50)
        .map(({ roundTripMs, all }) => ({
          label: `${label}, ${roundTripMs} ms`,
          values: all.map((one) => one?.rate ?? 0),
        })),
    ),
  });
  const text = renderTable([['Round trip', 'Clients', ...names], ...rows]);
  return { text, files: { 'docs/images/network.svg': chart } };
}
