import {
  configNameOf,
  declaredSettings,
  parseConfig,
  runningSettingsOf,
} from '@kiwi/cluster-config';
import type { Configuration, ParameterRules, RunningSettings } from '@kiwi/cluster-config';
import {
  clusterParameterOf,
  initialValues,
  storedParameters,
} from './parameters/redis-parameters.ts';
import type { ParameterValues } from './parameters/redis-parameters.ts';

/**
 * The settings of a running server, which CONFIG SET changes in place. The schema of the
 * configuration declares most of them, and `redisParameters` those that only Redis has.
 */
export interface ServerSettings extends Omit<RunningSettings, 'protectedMode'>, ParameterValues {
  /** Whether a node without a password serves only its own machine. */
  protectedMode: boolean;
  /** Absolute path; empty if there is none. */
  readonly configFile: string;
  /** Path of the data directory. */
  readonly dataDirectory: string;
  /** Upper limit for `maxclients`, so that enough file descriptors are left for the node itself. */
  readonly clientsMax: number;
  /**
   * The maximum size of a request's frame in bytes. The log and the messages between nodes must be
   * able to carry it.
   */
  readonly commandBytesMax: number;
  /** The cluster-wide parameters that the configuration states, and where it does so. */
  readonly statedParameters: ReadonlyMap<string, 'file' | 'process'>;
}

/** The settings at the start. The caller adds what depends on the machine. */
export function configuredSettings(configuration: Configuration): ServerSettings {
  const { server, parameters } = configuration;
  const normal = { hardBytes: server.outputBufferBytesMax, softBytes: 0, softS: 0 };
  const settings: ServerSettings = {
    ...runningSettingsOf(configuration),
    ...initialValues,
    outputLimits: { ...initialValues.outputLimits, normal },
    protectedMode: server.protectedMode === 'yes',
    configFile: '',
    dataDirectory: '',
    clientsMax: 1_000_000,
    commandBytesMax: 1000 * 1024 * 1024,
    statedParameters: statedParametersOf(configuration),
  };
  for (const [name, text] of Object.entries(parameters)) {
    const change = changeOf(name, text, settings);
    if (typeof change === 'object') Object.assign(settings, change);
  }
  return settings;
}

function statedParametersOf({ settings }: Configuration): ServerSettings['statedParameters'] {
  return new Map(
    settings.flatMap(({ path, origin: { kind } }) => {
      const setting = declaredSettings.find((one) => one.path === path);
      const parameter = clusterParameterOf(
        setting ? configNameOf(setting) : path.replace('parameters.', ''),
      );
      if (parameter === undefined || kind === 'default') return [];
      return [[parameter.name, kind === 'file' ? 'file' : 'process']] as const;
    }),
  );
}

/** For a server without a configuration, which takes any port and has the limits of Redis. */
export const defaultSettings: ServerSettings = {
  ...configuredSettings(parseConfig({ env: {}, argv: [] })),
  ...initialValues,
  port: 0,
  // It may be one of several members or shards.
  clusterDiscovery: true,
};

/** The configuration may contain the parameters of CONFIG SET. It checks them by these rules. */
export const parameterRules: ParameterRules = {
  names: storedParameters.filter(({ parse }) => parse !== undefined).map(({ name }) => name),
  check(name, text) {
    const change = changeOf(name, text, defaultSettings);
    return typeof change === 'string' ? change : null;
  },
};

function changeOf(name: string, text: string, present: ServerSettings): object | string {
  const parse = storedParameters.find((one) => one.name === name)?.parse;
  if (parse === undefined) return 'there is no such parameter that can be set';
  return parse(Buffer.from(text, 'utf8').toString('latin1'), present);
}

/** A parameter of CONFIG SET, with its new value for the configuration file. */
export interface ConfigChange {
  readonly name: string;
  readonly value: string;
}

/** The server's configuration file. The package that assembles the server implements it. */
export interface ConfigFile {
  /**
   * Writes all changes durably, or none. Rejects with an error whose `message` names the obstacle.
   */
  rewrite(changes: readonly ConfigChange[]): Promise<void>;
}
