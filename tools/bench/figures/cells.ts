/** The number at the start of a cell such as "13,448 in Kvrocks". */
export function figureOf(cell: string) {
  const figure = Number.parseFloat(cell.replaceAll(',', ''));
  if (!(figure > 0)) throw new Error(`The cell "${cell}" does not begin with a positive number.`);
  return figure;
}

/**
 * Divides two cells of the same unit as they are printed, so that a reader can check the result.
 * Some benchmarks print the median of each round's ratio, which is not the ratio of their medians.
 */
export function ratioOfCells(cell: string, baseline: string) {
  const ratio = figureOf(cell) / figureOf(baseline);
  return ratio < 0.1 ? ratio.toPrecision(2) : ratio.toFixed(2);
}

/** Ends a cell with a ratio, in place of the one that its benchmark has printed. */
export function withRatio(cell: string, ratio: string) {
  return `${cell.replace(/ \([\d.]+x?\)$/, '')} (${ratio}x)`;
}

/** Kiwi's cell and the one that it is compared with, which gets their ratio unless it is empty. */
export function compared([own = '', other = '']: string[]) {
  return [own, other === '' ? '' : withRatio(other, ratioOfCells(own, other))];
}
