import type { Configuration, ServerConfiguration } from './configuration.ts';
import { settings } from './schema/settings.ts';
import type { Schema, Section, Setting, Values } from './schema/settings.ts';

type NameOf<S extends Section, F extends string> = S extends 'server' ? F : `${S}${Capitalize<F>}`;

/** The name and the type of each setting that CONFIG shows. */
type Shown = {
  [S in Section]: {
    [F in keyof Values[S] & string]: Schema[S] extends Record<F, { config: string }>
      ? { name: NameOf<S, F>; value: Values[S][F] }
      : never;
  }[keyof Values[S] & string];
}[Section];

/**
 * The settings that a running server holds in one flat object: those of `[server]`, and those of
 * other sections that CONFIG shows. `tls.replication` is `tlsReplication` there.
 */
export type RunningSettings = ServerConfiguration & { [One in Shown as One['name']]: One['value'] };

export function runningNameOf({ section, field }: Setting): string {
  return section === 'server' ? field : section + field.charAt(0).toUpperCase() + field.slice(1);
}

/** Texts become bytes, one per character, because clients send passwords and names like that. */
export function runningSettingsOf(configuration: Configuration): RunningSettings {
  const entries = settings
    .filter(({ section, config }) => section === 'server' || config !== undefined)
    .map((setting) => [
      runningNameOf(setting),
      asBytes(Reflect.get(configuration[setting.section], setting.field)),
    ]);
  return Object.fromEntries(entries) as RunningSettings;
}

function asBytes(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asBytes);
  return typeof value === 'string' ? Buffer.from(value, 'utf8').toString('latin1') : value;
}
