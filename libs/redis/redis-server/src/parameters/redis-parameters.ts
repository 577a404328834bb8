import { parseMemoryValue } from '@kiwi/commands';
import { configNameOf, declaredSettings, runningNameOf } from '@kiwi/cluster-config';
import type { Setting } from '@kiwi/cluster-config';
import { defaultEncodingLimits } from '@kiwi/commands';
import type { EncodingLimits } from '@kiwi/commands';
import {
  bytes,
  bytesOrPercent,
  defaultOutputLimits,
  eventClasses,
  integer,
  oneOf,
  orUnlimited,
  outputBufferLimit,
  percentiles,
  textOf,
  yesOrNo,
} from './formats.ts';
import type { Format } from './formats.ts';

const int32Max = 2 ** 31 - 1;

function parameter<Value>(format: Format<Value>, initial: NoInfer<Value>, ...names: string[]) {
  return { format, initial, names, isClusterWide: false };
}

/** The same as `config: 'cluster'` in the schema. */
function clusterWide<Value>(format: Format<Value>, initial: NoInfer<Value>, ...names: string[]) {
  return { format, initial, names, isClusterWide: true };
}

/** Most of these limits have a second name from before Redis 7. Those of sets have none. */
function encodingLimit<Field extends keyof EncodingLimits>(
  field: Field,
  format: Format<number>,
  name: string,
) {
  const older = name.startsWith('set-') ? [] : [name.replace('listpack', 'ziplist')];
  const declared = clusterWide(format, defaultEncodingLimits[field], name, ...older);
  return { [field]: declared } as Record<Field, typeof declared>;
}

/**
 * The parameters of Redis that are no settings of the schema, by their fields in the settings of
 * the server. The section `parameters` of the configuration can set them.
 */
const redisParameters = {
  /** The maximum number of entries in ACL LOG. */
  aclLogLengthMax: parameter(integer(0, 1_000_000), 128, 'acllog-max-len'),
  /** Limits for the unread output of a connection. */
  outputLimits: parameter(outputBufferLimit, defaultOutputLimits, 'client-output-buffer-limit'),
  /** The limit for all clients together, in bytes or in percent of `maxmemory`; 0 means none. */
  maxmemoryClients: parameter(bytesOrPercent, { amount: 0, isPercent: false }, 'maxmemory-clients'),
  /** Idle time in seconds after which a connection is closed; 0 means never. */
  timeoutS: clusterWide(integer(0, int32Max), 0, 'timeout'),
  /** How much of the stream to Redis replicas is kept for those that connect again. */
  replicationBacklogBytes: parameter(bytes(1, 2 ** 40), 16 * 1024 * 1024, 'repl-backlog-size'),
  /** How long the stream goes on without replicas, in seconds. */
  replicationBacklogS: parameter(integer(60, int32Max), 3600, 'repl-backlog-ttl'),
  /** SLOWLOG records calls that take at least this many microseconds. Negative: none. */
  slowLogSlowerThanUs: parameter(
    integer(-1),
    10_000,
    'slowlog-log-slower-than',
    'commandlog-execution-slower-than',
  ),
  slowLogLengthMax: parameter(
    integer(0, 1_000_000),
    128,
    'slowlog-max-len',
    'commandlog-slow-execution-max-len',
  ),
  /** SLOWLOG keeps this many arguments of a call, and this many bytes of each. */
  slowLogArgumentsMax: parameter(integer(2, int32Max), 32, 'slowlog-entry-max-argc'),
  slowLogArgumentBytesMax: parameter(integer(1), 128, 'slowlog-entry-max-string-len'),
  /** After this many ms of a script, other clients get `BUSY`. 0: never. */
  busyReplyThresholdMs: clusterWide(integer(0), 5_000, 'busy-reply-threshold', 'lua-time-limit'),
  /** LATENCY records events that take at least this many milliseconds. 0: none. */
  latencyMonitorThresholdMs: parameter(integer(0), 0, 'latency-monitor-threshold'),
  /** Whether to keep a histogram per command. */
  latencyTracking: parameter(yesOrNo, true, 'latency-tracking'),
  /** The percentiles of INFO latencystats. */
  latencyPercentiles: parameter(percentiles, [50, 99, 99.9], 'latency-tracking-info-percentiles'),
  /** Classes of keyspace notifications, with `A` expanded. */
  notifyKeyspaceEvents: clusterWide(eventClasses, '', 'notify-keyspace-events'),
  /**
   * The maximum number of keys tracked for client-side caching. Above it, the oldest ones are
   * dropped, and their readers get an invalidation.
   */
  trackingTableKeysMax: parameter(integer(0), 1_000_000, 'tracking-table-max-keys'),

  // These decide what OBJECT ENCODING reports.
  ...encodingLimit('hashListpackEntriesMax', integer(0), 'hash-max-listpack-entries'),
  ...encodingLimit('hashListpackValueBytesMax', bytes(0), 'hash-max-listpack-value'),
  ...encodingLimit('listListpackSizeMax', integer(-(2 ** 31), int32Max), 'list-max-listpack-size'),
  ...encodingLimit('setIntsetEntriesMax', integer(0), 'set-max-intset-entries'),
  ...encodingLimit('setListpackEntriesMax', integer(0), 'set-max-listpack-entries'),
  ...encodingLimit('setListpackValueBytesMax', bytes(0), 'set-max-listpack-value'),
  ...encodingLimit('zsetListpackEntriesMax', integer(0), 'zset-max-listpack-entries'),
  ...encodingLimit('zsetListpackValueBytesMax', bytes(0), 'zset-max-listpack-value'),

  // These tune how Redis holds and checks values. Kiwi keeps them for CONFIG GET only.
  listCompressDepth: parameter(integer(0, int32Max), 0, 'list-compress-depth'),
  streamNodeEntriesMax: parameter(integer(0), 100, 'stream-node-max-entries'),
  hllSparseBytesMax: parameter(bytes(0), 3000, 'hll-sparse-max-bytes'),
  sanitizeDumpPayload: parameter(oneOf(['no', 'yes', 'clients']), 'yes', 'sanitize-dump-payload'),
};

export type ParameterValues = {
  [Field in keyof typeof redisParameters]: (typeof redisParameters)[Field]['initial'];
};

export const initialValues = Object.fromEntries(
  Object.entries(redisParameters).map(([field, { initial }]) => [field, initial]),
) as ParameterValues;

/** What CONFIG needs to know about the settings, apart from the field of a parameter. */
interface Present {
  readonly clientsMax: number;
}

/** A parameter of CONFIG whose value is a field in the settings of the server. */
export interface StoredParameter {
  readonly name: string;
  readonly field: string;
  readonly isClusterWide: boolean;
  show(settings: Present): string;
  /** Returns the change to make, or an error text. Missing if CONFIG SET cannot change it. */
  readonly parse?: (text: string, settings: Present) => object | string;
}

function stored(
  name: string,
  field: string,
  format: Format<unknown>,
  isClusterWide: boolean,
): Required<StoredParameter> {
  return {
    name,
    field,
    isClusterWide,
    show: (settings) => format.show(Reflect.get(settings, field)),
    parse(text, settings) {
      const parsed = format.parse(text, Reflect.get(settings, field));
      if (typeof parsed === 'string') return parsed;
      if (field !== 'maxclients' || Number(parsed.value) <= settings.clientsMax) {
        return { [field]: parsed.value };
      }
      return `The operating system is not able to handle the specified number of clients, try with ${settings.clientsMax}`;
    },
  };
}

function formatOf(setting: Setting): Format<unknown> {
  switch (setting.type) {
    case 'integer': {
      const [min, max] = setting.range;
      const format = (setting.unit === 'bytes' ? bytes : integer)(min, setting.configMax ?? max);
      return setting.default === 'unlimited' ? orUnlimited(format) : format;
    }
    case 'choice':
      return oneOf(setting.choices);
    case 'boolean':
      return yesOrNo;
    case 'string':
      return textOf(setting.form);
    case 'list':
      throw new Error(`CONFIG has no format for the list ${setting.path}`);
  }
}

/** Where CONFIG SET must behave as in Redis, although the schema says otherwise. */
const asInRedis: Readonly<Record<string, (format: Format<unknown>) => Format<unknown>>> = {
  // The error names the choices in another order.
  'acl-pubsub-default': () => oneOf(['allchannels', 'resetchannels']),
  // The running setting is a boolean.
  'protected-mode': () => yesOrNo,
  // Redis's default is 24 bytes more than the longest string of Node.js.
  'proto-max-bulk-len': (format) => ({
    ...format,
    parse: (text) => format.parse(parseMemoryValue(text) === 2 ** 29 ? '536870888' : text, 0),
  }),
};

function parameterOf(setting: Setting): StoredParameter {
  const name = configNameOf(setting);
  const format = asInRedis[name]?.(formatOf(setting)) ?? formatOf(setting);
  const { parse, ...shown } = stored(
    name,
    runningNameOf(setting),
    format,
    setting.config === 'cluster',
  );
  return setting.config === 'get' ? shown : { ...shown, parse };
}

const shownSettings = declaredSettings.filter(({ config }) => config !== undefined);

export const storedParameters: readonly StoredParameter[] = [
  ...shownSettings.map(parameterOf),
  ...Object.entries(redisParameters).flatMap(([field, { names, format, isClusterWide }]) =>
    names.map((name) => stored(name, field, format, isClusterWide)),
  ),
];

/** Finds a cluster-wide parameter by any of its names, and returns it under its first one. */
export function clusterParameterOf(text: string): StoredParameter | undefined {
  const name = text.toLowerCase();
  const field = storedParameters.find((one) => one.isClusterWide && one.name === name)?.field;
  return storedParameters.find((one) => one.field === field);
}

/** The parameters whose values no log may show. Redis also hides the name of that user. */
export const secretParameters: ReadonlySet<string> = new Set([
  ...shownSettings.filter(({ secret }) => secret === true).map(configNameOf),
  'masteruser',
]);
