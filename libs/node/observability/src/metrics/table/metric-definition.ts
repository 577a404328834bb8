import type { HistogramSource } from '../histogram.ts';
import type { MetricsSource } from '../metrics-source.ts';

type SampleOf<Read> = Read extends () => infer Sample ? Sample : undefined;

/** Everything a scrape reports, taken at one moment so that indexes are consistent. */
export type MetricsSample = {
  readonly [Topic in keyof Required<MetricsSource>]: SampleOf<MetricsSource[Topic]>;
};

/** One time series: the values of the labels in the order of `labels`, and the number. */
export type Series<Value> = readonly (readonly [labels: readonly string[], value: Value])[];

interface MetricBase<Type extends string, Value> {
  readonly name: string;
  readonly type: Type;
  readonly help: string;
  readonly labels: readonly string[];
  readonly read: (sample: MetricsSample) => Series<Value>;
  /** For labels with text of users: the series that a caller without a login gets instead. */
  readonly withoutNames?: (series: Series<Value>) => Series<Value>;
}

/** A metric and how it is read from a sample. */
export type MetricDefinition =
  | MetricBase<'gauge', number>
  | MetricBase<'counter', number>
  | MetricBase<'histogram', HistogramSource>;

/** Makes one series of all. Its labels are empty, which Prometheus treats as missing. */
function mergedBy(merge: (one: number, other: number) => number) {
  return (series: Series<number>): Series<number> => {
    const values = series.map(([, value]) => value);
    return values.length === 0 ? [] : [[[], values.reduce((one, other) => merge(one, other))]];
  };
}

export const sum = mergedBy((one, other) => one + other);
export const least = mergedBy(Math.min);
export const greatest = mergedBy(Math.max);

type Figure = number | boolean | null | undefined;

/** A field of a topic, or a function of it. A field whose name ends in `Ms` is shown in seconds. */
type Reader<Topic> =
  | { [Field in keyof Topic]-?: Topic[Field] extends Figure ? Field & string : never }[keyof Topic]
  | ((topic: Topic) => Figure);

/**
 * Defines numbers without labels, by their names. A name that ends in `_total` is that of a
 * counter. A node that lacks the topic or the figure has no series.
 */
export function numbersOf<Topic>(topicOf: (sample: MetricsSample) => Topic | null | undefined) {
  return (table: Record<string, [reader: Reader<Topic>, help: string]>): MetricDefinition[] =>
    Object.entries(table).map(([name, [reader, help]]) => ({
      name,
      type: name.endsWith('_total') ? 'counter' : 'gauge',
      help,
      labels: [],
      read: (sample: MetricsSample): Series<number> => {
        const topic = topicOf(sample);
        if (topic === null || topic === undefined) return [];
        const isField = typeof reader === 'string';
        const figure = isField ? topic[reader as keyof Topic] : reader(topic);
        if (figure === null || figure === undefined) return [];
        return [[[], Number(figure) / (isField && reader.endsWith('Ms') ? 1000 : 1)]];
      },
    }));
}

export const ofRaft = numbersOf(({ raft }) => raft);

export const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000);
