import { ConfigError } from '@kiwi/kernel';
import type { Setting, SettingValue } from '../schema/settings.ts';
import { withoutLogins } from './without-passwords.ts';

/** The sources of settings, weakest first. */
const originKinds = ['default', 'file', 'environment', 'flag', 'member'] as const;

/** Where a value came from. `member`: derived from the node's own entry in `cluster.members`. */
export interface Origin {
  readonly kind: (typeof originKinds)[number];
  /** The name of the origin in messages: `default`, `kiwi.toml:7`, `KIWI_SERVER_PORT`, `--port`. */
  readonly label: string;
  /** The setting from which the value follows, if nobody has set it. */
  readonly cause?: string;
}

/** The value of a setting in one source. */
export interface SourcedValue {
  /** `section.key` of the schema. */
  readonly path: string;
  readonly value: SettingValue;
  readonly origin: Origin;
}

/** The effective value of a setting. */
export interface EffectiveSetting extends SourcedValue {
  readonly secret: boolean;
}

export const defaultOrigin: Origin = { kind: 'default', label: 'default' };

/** Whether `b` overrides `a`. */
export function isWeaker(a: Origin, b: Origin): boolean {
  return originKinds.indexOf(a.kind) < originKinds.indexOf(b.kind);
}

/** A fault, reported on one line of a message. */
export interface Fault {
  /** The place of the fault: `kiwi.toml:7`, `KIWI_SERVER_PORT`, `--port`. */
  readonly where: string;
  /** `section.key`, or null if the fault does not concern a single setting. */
  readonly path: string | null;
  readonly text: string;
}

/** A fault about a value: what was found and what is allowed. */
export function valueFault(where: string, path: string, found: string, allowed: string): Fault {
  return { where, path, text: `found ${found}; allowed: ${allowed}` };
}

/** `kiwi.toml:7: server.port: found 99999; allowed: an integer from 0 to 65535` */
export function formatFault(fault: Fault): string {
  const subject = fault.path === null ? '' : `${fault.path}: `;
  return `${fault.where}: ${subject}${fault.text}`;
}

/**
 * Combines all faults into one error with the code `KIWI_CONFIG_INVALID`. After the first line,
 * there is one line for each fault. The lines of `advice` follow.
 */
export function faultsError(found: readonly Fault[], advice: readonly string[] = []): ConfigError {
  const faults = found.map((fault) => ({ ...fault, text: withoutLogins(fault.text) }));
  const count = faults.length === 1 ? '1 fault' : `${faults.length} faults`;
  const lines = faults.map((fault) => `  ${formatFault(fault)}`);
  return new ConfigError(
    'KIWI_CONFIG_INVALID',
    [`The configuration is not valid (${count}):`, ...lines, ...advice].join('\n'),
    { details: { faults } },
  );
}

/**
 * Parameters of CONFIG SET that have no setting in the configuration, such as
 * `notify-keyspace-events`. The server that executes CONFIG SET defines and checks them.
 */
export interface ParameterRules {
  readonly names: readonly string[];
  /** Returns what is wrong with a value, or null if CONFIG SET would accept it. */
  check(name: string, value: string): string | null;
}

/** The values that the sources gave, in order. A later value overrides an earlier one. */
export class Findings {
  /**
   * Null if the parameters of CONFIG SET are unknown. Then the section `parameters` is not checked.
   */
  readonly rules: ParameterRules | null;
  readonly values: SourcedValue[] = [];
  /** The keys are the names of the parameters. */
  readonly parameters = new Map<string, { readonly value: string; readonly origin: Origin }>();
  readonly faults: Fault[] = [];
  /** Faults that do not prevent the start. */
  readonly notices: Fault[] = [];
  /** Directives of Redis that have no effect here and need none. */
  readonly unused = new Set<string>();
  /** Where `server.port` was given by its name in Redis, for which 0 means no port. */
  readonly redisPorts = new Set<Origin>();
  /** Whether the file has the format of redis.conf. */
  isRedisConf = false;

  constructor(rules: ParameterRules | null) {
    this.rules = rules;
  }

  accept(setting: Setting, value: SettingValue, origin: Origin): void {
    this.values.push({ path: setting.path, value, origin });
  }

  get parameterNames(): readonly string[] {
    return this.rules?.names ?? [];
  }

  refuse(where: string, path: string | null, text: string): void {
    this.faults.push({ where, path, text });
  }

  notice(where: string, path: string | null, text: string): void {
    this.notices.push({ where, path, text });
  }
}
