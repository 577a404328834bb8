/** A value as the schema defines it. */
export type SettingValue = string | number | boolean | readonly string[];

/** The sources of settings, weakest first. */
export type OriginKind = 'default' | 'file' | 'environment' | 'flag' | 'member';

/** Where a value came from. `member`: derived from the node's own entry in `cluster.members`. */
export interface Origin {
  readonly kind: OriginKind;
  /** The name of the origin in messages: `default`, `kiwi.toml:7`, `KIWI_SERVER_PORT`, `--port`. */
  readonly label: string;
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

const strength: Readonly<Record<OriginKind, number>> = {
  default: 0,
  file: 1,
  environment: 2,
  flag: 3,
  member: 4,
};

/** Whether `b` overrides `a`. */
export function isWeaker(a: Origin, b: Origin): boolean {
  return strength[a.kind] < strength[b.kind];
}
