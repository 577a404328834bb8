import { seconds } from '../live/cluster-history.ts';
import { setAttributes, svg } from '../view/dom.ts';
import { linePath } from './chart-paths.ts';
import type { Series } from './chart-paths.ts';

const shownSeconds = seconds / 2;

/** A small line of the latest load, beside its number. */
export class Sparkline {
  readonly #line = svg('path', { class: 'writes' });
  readonly root = svg(
    'svg',
    {
      class: 'sparkline',
      viewBox: `0 0 ${shownSeconds - 1} 1`,
      preserveAspectRatio: 'none',
      'aria-hidden': 'true',
    },
    this.#line,
  );

  /** The highest value that the line would show. */
  static topOf(values: Series): number {
    return Math.max(1, ...values.slice(-shownSeconds).map((value) => value ?? 0));
  }

  /** `top` touches the upper edge, except for a margin as wide as the line. */
  show(values: Series, top = Sparkline.topOf(values)): void {
    const height = (value: number): number => 0.05 + (0.9 * value) / top;
    setAttributes(this.#line, { d: linePath(values.slice(-shownSeconds), { top, height }) });
  }
}
