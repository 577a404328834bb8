import type { HistogramSource } from '../histogram.ts';
import type {
  AccessSample,
  BackupSample,
  ClientSample,
  ClockSample,
  CommandSample,
  ComparisonSample,
  DataSample,
  FollowingSample,
  LogSample,
  PersistenceSample,
  RaftSample,
  ShardsSample,
  StorageSample,
} from '../metrics-source.ts';

/** Everything a scrape reports, taken at one moment so that indexes are consistent. */
export interface MetricsSample {
  readonly raft: RaftSample;
  readonly clients: ClientSample;
  readonly commands: CommandSample;
  readonly log: LogSample;
  /** null if the node keeps no checkpoints. */
  readonly persistence: PersistenceSample | null;
  /** Null without a backup. */
  readonly backup: BackupSample | null;
  /** Null while the cluster follows no Redis. */
  readonly following: FollowingSample | null;
  /** Null when clocks are not compared. */
  readonly clocks: ClockSample | null;
  /** Null when members are not compared. */
  readonly comparison: ComparisonSample | null;
  /** Null when access is not controlled. */
  readonly access: AccessSample | null;
  /** Null if the source has no data. */
  readonly data: DataSample | null;
  /** Null or omitted if all data stay in memory. */
  readonly storage?: StorageSample | null;
  /** Null or omitted without shards. */
  readonly shards?: ShardsSample | null;
}

/** One time series: the values of the labels in the order of `labels`, and the number. */
export type Series<Value> = readonly (readonly [labels: readonly string[], value: Value])[];

interface MetricBase<Type extends string, Value> {
  readonly name: string;
  readonly type: Type;
  readonly help: string;
  readonly labels: readonly string[];
  readonly read: (sample: MetricsSample) => Series<Value>;
}

/** A metric and how it is read from a sample. */
export type MetricDefinition =
  | MetricBase<'gauge', number>
  | MetricBase<'counter', number>
  | MetricBase<'histogram', HistogramSource>;

type NumberType = 'gauge' | 'counter';

/**
 * Defines numbers of a part that some nodes lack. Without the part, or where `read` returns null,
 * there is no series.
 */
export function singleOf<Part>(partOf: (sample: MetricsSample) => Part | null) {
  return (
    name: string,
    type: NumberType,
    help: string,
    read: (part: Part) => number | null,
  ): MetricDefinition => ({
    name,
    type,
    help,
    labels: [],
    read: (sample) => {
      const part = partOf(sample);
      const value = part === null ? null : read(part);
      return value === null ? [] : [[[], value]];
    },
  });
}

/** Defines a number without labels. */
export const single = singleOf((sample) => sample);

export const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000);
