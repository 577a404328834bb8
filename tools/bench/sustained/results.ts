import { at, namesOf } from '../../common/lists.ts';
import { grouped } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import type { Format } from '../common/scorecard.ts';
import { median, quotients } from '../common/statistics.ts';

const digits = (value: number) => value.toFixed(value < 1 ? 2 : value < 100 ? 1 : 0);
const hundredths = (value: number) => value.toFixed(2);

/** By figure: its heading, its format, and whether it has a ratio. */
const columns = {
  startMs: ['ms', grouped, true],
  rate: ['per second', grouped, true],
  p50Ms: ['p50, ms', digits, false],
  p99Ms: ['p99, ms', digits, true],
  p999Ms: ['p99.9, ms', digits, false],
  worstSecond: ['worst second', hundredths, false],
  processorSeconds: ['processor, s', hundredths, false],
  microseconds: ['µs each', digits, true],
  checkpoints: ['checkpoints', String, false],
} satisfies Record<string, [string, Format, boolean]>;

type Figure = keyof typeof columns;
type Figures = Partial<Record<Figure, number>>;
export type Phase = Figures & { phase: string };

export interface Entrant {
  name: string;
  rounds: Phase[][];
}

export interface Row {
  phase: string;
  server: string;
  medians: Figures;
  /** Null for the first server. */
  ratios: Figures | null;
}

export interface Result {
  title: string;
  rows: Row[];
}

const figuresIn = (figures: Figures) => namesOf(columns).filter((figure) => figure in figures);

export const legend =
  'Figures are medians of the rounds. In parentheses: the figure of the first server divided by\n' +
  'this one, within each round. The worst second is divided by the median second. CPU time\n' +
  'covers all threads and processes, in the last phase until the server is at rest.';

/** The medians of each phase and server, and the ratios of the first server to each other one. */
export function summarize(entrants: Entrant[]): Row[] {
  const first = at(entrants, 0);
  return at(first.rounds, 0).flatMap((own, i) => {
    const each = (valueOf: (figure: Figure) => number): Figures =>
      Object.fromEntries(figuresIn(own).map((figure) => [figure, valueOf(figure)]));
    const valuesOf = ({ rounds }: Entrant, figure: Figure) =>
      rounds.map((phases) => at(phases, i)[figure] ?? NaN);
    return entrants.map((entrant, place) => {
      const ratios = (figure: Figure) =>
        quotients(valuesOf(first, figure), valuesOf(entrant, figure));
      return {
        phase: own.phase,
        server: entrant.name,
        medians: each((figure) => median(valuesOf(entrant, figure))),
        ratios: place === 0 ? null : each((figure) => median(ratios(figure))),
      };
    });
  });
}

/** Renders the rows of `summarize`. */
export function renderResult({ title, rows }: Result) {
  const figures = figuresIn(at(rows, 0).medians);
  const cell = ({ medians, ratios }: Row, figure: Figure) => {
    const [, format, hasRatio] = columns[figure];
    const value = medians[figure] ?? NaN;
    if (Number.isNaN(value)) return '';
    const ratio = hasRatio && ratios !== null ? ` (${hundredths(ratios[figure] ?? NaN)})` : '';
    return format(value) + ratio;
  };
  return renderTable([
    [title, '', ...figures.map((figure) => columns[figure][0])],
    ...rows.map((row) => [
      row.ratios === null ? row.phase : '',
      row.server,
      ...figures.map((figure) => cell(row, figure)),
    ]),
  ]);
}

export function titleOf(load: string, nodes: number) {
  return `${load}, ${nodes === 1 ? 'one node' : 'three nodes'}`;
}
