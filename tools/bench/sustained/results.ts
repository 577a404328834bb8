import { grouped } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { median } from '../common/statistics.ts';

const digits = (value) => value.toFixed(value < 1 ? 2 : value < 100 ? 1 : 0);
const hundredths = (value) => value.toFixed(2);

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
};

export const legend =
  'Figures are medians of the rounds. In parentheses: the figure of the first server divided by\n' +
  'this one, within each round. The worst second is divided by the median second. CPU time\n' +
  'covers all threads and processes, in the last phase until the server is at rest.';

/**
 * The medians of each phase and server, and the ratios of the first server to each other one.
 *
 * @param entrants each with a `name`, and with `rounds` that hold the results of `runTrial`
 */
export function summarize(entrants) {
  const [first] = entrants;
  return first.rounds[0].flatMap((own, i) => {
    const each = (valueOf) =>
      Object.fromEntries(
        Object.keys(columns).flatMap((figure) =>
          figure in own ? [[figure, valueOf(figure)]] : [],
        ),
      );
    return entrants.map(({ name, rounds }, place) => {
      const values = (figure) => rounds.map((phases) => phases[i][figure]);
      const ratios = (figure) =>
        values(figure).map((value, round) => first.rounds[round][i][figure] / value);
      return {
        phase: own.phase,
        server: name,
        medians: each((figure) => median(values(figure))),
        ratios: place === 0 ? null : each((figure) => median(ratios(figure))),
      };
    });
  });
}

/** Renders the rows of `summarize`. */
export function renderResult({ title, rows }) {
  const figures = Object.keys(rows[0].medians);
  const cell = ({ medians, ratios }, figure) => {
    const [, format, hasRatio] = columns[figure];
    if (Number.isNaN(medians[figure])) return '';
    const ratio = hasRatio && ratios !== null ? ` (${hundredths(ratios[figure])})` : '';
    return format(medians[figure]) + ratio;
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

export function titleOf({ load, nodes }) {
  return `${load}, ${nodes === 1 ? 'one node' : 'three nodes'}`;
}
