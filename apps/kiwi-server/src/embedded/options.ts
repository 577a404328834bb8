import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';
import { settingPathOf, suggestion } from '@kiwi/cluster-config';
import { ConfigError, KiwiError } from '@kiwi/kernel';
import type { ClusterOptions, CommonOptions, KiwiOptions } from './types.ts';

/** Options that have been checked. */
export interface Plan extends CommonOptions {
  readonly isCluster: boolean;
  readonly nodes: number;
  /** Null for free ones. */
  readonly ports: readonly number[] | null;
}

type Rules = Readonly<Record<string, readonly [allowed: string, test: (it: unknown) => boolean]>>;

const isBetween = (it: unknown, min: number, max: number): boolean =>
  typeof it === 'number' && Number.isInteger(it) && it >= min && it <= max;
// A Map would pass for an empty object. `instanceof` fails for the objects of Jest's sandbox.
const isRecord = (it: unknown): it is object =>
  Object.prototype.toString.call(it) === '[object Object]';
const isSetting = (it: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof it);
const arePorts = (it: unknown): boolean =>
  Array.isArray(it) &&
  isBetween(it.length, 1, 9) &&
  new Set(it).size === it.length &&
  it.every((port) => isBetween(port, 1, 65_535));

const common: Rules = {
  dataDirectory: ['a path', (it) => typeof it === 'string' && it !== ''],
  settings: [
    'an object with strings, numbers and booleans',
    (it) => isRecord(it) && Object.values(it).every(isSetting),
  ],
  log: ['a boolean or a function', (it) => ['boolean', 'function'].includes(typeof it)],
};

export function checkKiwiOptions(options: KiwiOptions): Plan {
  check(options, { ...common, port: ['0 to 65535', (it) => isBetween(it, 0, 65_535)] });
  const { port = 0, ...rest } = options;
  return { ...copyOf(rest), isCluster: false, nodes: 1, ports: port === 0 ? null : [port] };
}

export function checkClusterOptions(options: ClusterOptions): Plan {
  check(options, {
    ...common,
    nodes: ['1 to 9', (it) => isBetween(it, 1, 9)],
    ports: ['a list of 1 to 9 different ports', arePorts],
  });
  const { ports = null, nodes = ports?.length ?? 3, ...rest } = options;
  if (ports !== null && ports.length !== nodes) {
    throw badOption(`The option ports must have one port for each of the ${nodes} nodes.`);
  }
  if (ports === null && options.dataDirectory !== undefined) {
    throw badOption('The option dataDirectory needs ports, because the data names the members.');
  }
  return { ...withSecret(copyOf(rest)), isCluster: true, nodes, ports: ports && [...ports] };
}

/** All nodes run in this process, so nobody else needs to know their secret. */
function withSecret({ settings = {}, ...rest }: CommonOptions): CommonOptions {
  const isGiven = Object.keys(settings).some((name) =>
    settingPathOf(name)?.startsWith('cluster.secret'),
  );
  const secret = !isGiven && { 'cluster-secret': randomBytes(24).toString('hex') };
  return { ...rest, settings: { ...settings, ...secret } };
}

/** A message to a thread cannot carry a proxy, which libraries for configuration often return. */
function copyOf({ settings, ...rest }: CommonOptions): CommonOptions {
  return { ...rest, settings: { ...settings } };
}

export function badOption(message: string): ConfigError {
  return new ConfigError('KIWI_CONFIG_INVALID', message);
}

export function closedError(): KiwiError {
  return new KiwiError('config', 'KIWI_CLOSED', 'The cluster has been closed.');
}

function check(options: unknown, rules: Rules): void {
  if (!isRecord(options)) throw badOption(`The options are ${inspect(options)}, not an object.`);
  const names = Object.keys(rules);
  for (const [name, value] of Object.entries(options)) {
    const rule = names.includes(name) ? rules[name] : undefined;
    if (rule === undefined) {
      const hint = suggestion(name, names) || `; the options are ${names.join(', ')}.`;
      throw badOption(`There is no option ${name}${hint}`);
    }
    const [allowed, test] = rule;
    if (value === undefined || test(value)) continue;
    // Settings may contain a password.
    const found = name === 'settings' ? '' : `, not ${inspect(value)}`;
    throw badOption(`The option ${name} must be ${allowed}${found}.`);
  }
}
