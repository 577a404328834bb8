import type { ParameterRules } from '../parameter-rules.ts';
import { pathOf } from '../schema/setting.ts';
import type { Setting } from '../schema/setting.ts';
import type { Origin, SettingValue, SourcedValue } from '../sources/origin.ts';
import type { Fault } from './fault.ts';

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
    this.values.push({ path: pathOf(setting), value, origin });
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
