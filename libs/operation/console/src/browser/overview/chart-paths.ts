/** One value per second. Null where there was nothing to measure. */
export type Series = readonly (number | null)[];

/** A value may be missing for this number of seconds before it counts as unknown. */
const latestSeconds = 10;

/** The present value. */
export const latestOf = (series: Series): number | null =>
  series.slice(-latestSeconds).findLast((value) => value !== null) ?? null;

/** Maps values to heights. */
export interface Scale {
  /** The value at the upper edge. */
  readonly top: number;
  /** From 0 at the lower edge to 1 at the upper one. */
  readonly height: (value: number) => number;
}

/** Proportional, up to 1, 2 or 5 times a power of ten. So the scale rarely changes. */
export function amountScale(largest: number): Scale {
  const power = 10 ** Math.floor(Math.log10(largest || 1));
  const top = ([1, 2, 5].find((step) => step * power >= largest) ?? 10) * power;
  return { top, height: (value) => value / top };
}

/** The same for bytes: 1, 2 or 5 times a power of ten of KiB, MiB or GiB. */
export function bytesScale(largest: number): Scale {
  const unit = 1024 ** Math.floor(Math.log2(largest || 1) / 10);
  const top = amountScale(largest / unit).top * unit;
  return { top, height: (value) => value / top };
}

const latencyMin = 0.1;

/**
 * Each power of ten has the same height, from 0.1 ms on. So a single slow second does not flatten
 * all others.
 */
export function latencyScale(largest: number): Scale {
  const top = 10 ** Math.ceil(Math.log10(Math.max(largest, 10 * latencyMin)));
  const decades = Math.log10(top / latencyMin);
  const height = (value: number): number =>
    Math.log10(Math.max(value, latencyMin) / latencyMin) / decades;
  return { top, height };
}

/** Adds each series to the ones before it. */
export function stacked(series: readonly Series[]): readonly Series[] {
  const sums: number[] = [];
  return series.map((values) =>
    values.map((value, i) => (value === null ? null : (sums[i] = (sums[i] ?? 0) + value))),
  );
}

/** SVG path data in a box of height 1 and one unit per second. Interrupted where values miss. */
export const linePath = (series: Series, scale: Scale): string =>
  stretches(series)
    .map(({ from, values }) => {
      const points = values.map((value, i) => `${from + i} ${y(value, scale)}`);
      // A single value would be invisible as a line.
      return `M${points.join('L')}${points.length === 1 ? 'h.5' : ''}`;
    })
    .join('');

/** The same, filled down to the lower edge. */
export const areaPath = (series: Series, scale: Scale): string =>
  stretches(series)
    .map(({ from, values }) => {
      const points = values.map((value, i) => `L${from + i} ${y(value, scale)}`);
      return `M${from} 1${points.join('')}V1Z`;
    })
    .join('');

const y = (value: number, { height }: Scale): string => (1 - height(value)).toFixed(3);

/** The parts of a series without gaps. */
function stretches(
  series: Series,
): readonly { readonly from: number; readonly values: number[] }[] {
  const found: { from: number; values: number[] }[] = [];
  for (const [x, value] of series.entries()) {
    if (value === null) continue;
    const last = found.at(-1);
    if (last !== undefined && last.from + last.values.length === x) last.values.push(value);
    else found.push({ from: x, values: [value] });
  }
  return found;
}
