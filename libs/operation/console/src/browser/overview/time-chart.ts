import { seconds } from '../live/cluster-history.ts';
import { element, setAttributes, setText, svg } from '../view/dom.ts';
import { time, unknown } from '../view/format.ts';
import { areaPath, latestOf, linePath, stacked } from './chart-paths.ts';
import type { Scale, Series } from './chart-paths.ts';

export interface ChartContent {
  /** What the chart says in large letters. */
  readonly value: string;
  /** A line of text below, beside the values. */
  readonly note?: string;
  readonly series: readonly Series[];
  readonly startMs: number;
  /** Times to mark. */
  readonly marksMs?: readonly number[];
}

export interface ChartOptions {
  readonly title: string;
  /** The series, each with the class that gives it its colour. */
  readonly series: readonly { readonly label: string; readonly className: string }[];
  /** Whether the series are amounts that add up. They are drawn as areas on top of each other. */
  readonly isStacked: boolean;
  readonly scaleOf: (largest: number) => Scale;
  readonly format: (value: number) => string;
}

/** A chart of the last minutes. The pointer reads values, and marks show when a leader changed. */
export class TimeChart {
  readonly root: HTMLElement;
  readonly #options: ChartOptions;
  readonly #headline = element('strong', { class: 'chart-value' });
  readonly #time = element('span');
  readonly #values: readonly HTMLElement[];
  readonly #note = element('span');
  readonly #top = element('span', { class: 'chart-top', 'aria-hidden': 'true' });
  readonly #areas: readonly SVGPathElement[];
  readonly #lines: readonly SVGPathElement[];
  readonly #marks = svg('path', { class: 'chart-mark' });
  readonly #cursor = svg('path', { class: 'chart-cursor' });
  readonly #drawing: SVGSVGElement;
  #content: ChartContent = { value: '', series: [], startMs: 0 };
  /** The second under the pointer. */
  #pointed: number | null = null;

  constructor(options: ChartOptions) {
    this.#options = options;
    const classes = options.series.map(({ className }) => className);
    this.#areas = options.isStacked
      ? classes.map((name) => svg('path', { class: `chart-area ${name}` }))
      : [];
    this.#lines = classes.map((name) => svg('path', { class: name }));
    this.#values = classes.map((name) => element('span', { class: `legend ${name}` }));
    this.#drawing = svg(
      'svg',
      { viewBox: `0 0 ${seconds - 1} 1`, preserveAspectRatio: 'none', role: 'img' },
      // The sum of all is the highest, so it lies behind the others.
      ...this.#areas.toReversed(),
      this.#marks,
      ...this.#lines.toReversed(),
      this.#cursor,
    );
    const plot = element('div', { class: 'chart-plot' }, this.#drawing, this.#top);
    plot.addEventListener('pointermove', ({ clientX }) => {
      const { left, width } = plot.getBoundingClientRect();
      this.#pointed = Math.round(((clientX - left) / width) * (seconds - 1));
      this.#describe();
    });
    plot.addEventListener('pointerleave', () => {
      this.#pointed = null;
      this.#describe();
    });
    const title = element('h2', {}, options.title);
    const legend = element('p', {}, this.#time, ...this.#values, this.#note);
    this.root = element('section', { class: 'chart' }, title, this.#headline, plot, legend);
  }

  show(content: ChartContent): void {
    this.#content = content;
    const { isStacked, format, scaleOf } = this.#options;
    const layers = isStacked ? stacked(content.series) : content.series;
    const largest = Math.max(0, ...layers.flat().map((value) => value ?? 0));
    const scale = scaleOf(largest);
    setText(this.#top, largest === 0 ? '' : format(scale.top));
    for (const [i, layer] of layers.entries()) {
      if (this.#areas[i] !== undefined)
        setAttributes(this.#areas[i], { d: areaPath(layer, scale) });
      if (this.#lines[i] !== undefined)
        setAttributes(this.#lines[i], { d: linePath(layer, scale) });
    }
    const { marksMs = [], startMs } = content;
    const marks = marksMs.map((atMs) => Math.round((atMs - startMs) / 1000)).filter((x) => x > 0);
    setAttributes(this.#marks, { d: marks.map((x) => `M${x} 0V1`).join('') });
    this.#describe();
  }

  #describe(): void {
    const { title, series: described, format } = this.#options;
    const { value, note = '', series, startMs } = this.#content;
    const at = this.#pointed;
    const isNamed = described.length > 1 || at !== null;
    for (const [i, shown] of this.#values.entries()) {
      const one = at === null ? latestOf(series[i] ?? []) : (series[i]?.[at] ?? null);
      const text = `${described[i]?.label} ${one === null ? unknown : format(one)}`;
      setText(shown, isNamed ? text : '');
    }
    const atMs = startMs + (at ?? 0) * 1000;
    setText(this.#time, at === null ? '' : time(atMs, atMs));
    setText(this.#note, at === null ? note : '');
    setText(this.#headline, value);
    setAttributes(this.#cursor, { d: at === null ? '' : `M${at} 0V1` });
    setAttributes(this.#drawing, { 'aria-label': `${title}, last five minutes. Now ${value}` });
  }
}
