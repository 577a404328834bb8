import { settings, valuesOf } from '../schema/settings.ts';
import { defaultOrigin, valueFault } from '../sources/findings.ts';
import type {
  EffectiveSetting,
  Fault,
  Findings,
  Origin,
  SourcedValue,
} from '../sources/findings.ts';
import type { SettingValue, Values } from '../schema/settings.ts';
import { describe } from '../sources/setting-value.ts';

/**
 * The merged settings, each with the value of the strongest source, and the faults found so far.
 */
export class MergedSettings {
  readonly #faults: Fault[];
  readonly #effective = new Map<string, EffectiveSetting>();

  /** `findings.values` in the order of the sources, weakest first. */
  constructor(findings: Findings) {
    this.#faults = [...findings.faults];
    for (const setting of settings) {
      const { path } = setting;
      const secret = setting.secret === true;
      this.#effective.set(path, { path, value: setting.default, origin: defaultOrigin, secret });
    }
    for (const value of findings.values) this.override(value);
  }

  get faults(): readonly Fault[] {
    return this.#faults;
  }

  /** Returns the settings in the order of the schema. */
  get all(): readonly EffectiveSetting[] {
    return [...this.#effective.values()];
  }

  /** Returns the values by section and field. */
  get values(): Values {
    return valuesOf(({ path }) => this.#find(path).value);
  }

  override(value: SourcedValue): void {
    this.#effective.set(value.path, { ...this.#find(value.path), ...value });
  }

  /** Gives a setting that nobody has set the value that follows from the setting `cause`. */
  imply(path: string, value: SettingValue, cause: string): void {
    if (this.origin(path).kind !== 'default') return;
    const { kind, label } = this.origin(cause);
    const origin = { kind, label: `follows from ${cause}, ${label}`, cause };
    this.override({ path, value, origin });
  }

  integer(path: string): number {
    return Number(this.#find(path).value);
  }

  string(path: string): string {
    return String(this.#find(path).value);
  }

  boolean(path: string): boolean {
    return this.#find(path).value === true;
  }

  list(path: string): readonly string[] {
    const value = this.#find(path).value;
    return typeof value === 'object' ? value : [];
  }

  origin(path: string): Origin {
    return this.#find(path).origin;
  }

  /** Whether none of these settings has a fault, so that they can be compared. */
  sound(...paths: readonly string[]): boolean {
    return !this.#faults.some((fault) => fault.path !== null && paths.includes(fault.path));
  }

  /** Reports that the effective value contradicts other values. */
  refuse(path: string, allowed: string, found?: string): void {
    const { value, origin } = this.#find(path);
    this.#faults.push(valueFault(origin.label, path, found ?? describe(value), allowed));
  }

  /** `cluster.heartbeat_interval_ms = 100 (default)`: the other side of a comparison. */
  quote(path: string): string {
    const { value, origin } = this.#find(path);
    return `${path} = ${quoted(value)} (${origin.label})`;
  }

  #find(path: string): EffectiveSetting {
    const setting = this.#effective.get(path);
    if (setting === undefined) throw new Error(`no setting ${path} in the schema`);
    return setting;
  }
}

function quoted(value: SettingValue): string {
  return typeof value === 'object' ? `[${value.join(', ')}]` : String(value);
}
