import { nearestName } from '../nearest-name.ts';
import type { Setting } from './settings.ts';
import { settings } from './settings.ts';

/**
 * All flags of a setting, without the dashes. The full name comes first: `server-port`, `port`.
 * Each of them is also the name of an environment variable.
 */
export function flagNamesOf(setting: Setting): readonly string[] {
  const others = [setting.shortFlag, setting.redisName, setting.valkeyName].filter(
    (name) => name !== undefined,
  );
  return [...new Set([fullFlagOf(setting), ...others])];
}

/** The name of a setting in CONFIG GET and SET. */
export function configNameOf(setting: Setting): string {
  return setting.redisName ?? fullFlagOf(setting);
}

function fullFlagOf({ section, key }: Setting): string {
  return `${section}-${key}`.replaceAll('_', '-');
}

/** `KIWI_CLUSTER_NODE_ID` for the flag `cluster-node-id`, `KIWI_MODE` for `kiwi-mode`. */
export function environmentNameOf(flagName: string): string {
  return `KIWI_${flagName
    .replace(/^kiwi-/, '')
    .replaceAll('-', '_')
    .toUpperCase()}`;
}

export const settingsByFlag: ReadonlyMap<string, Setting> = new Map(
  settings.flatMap((setting) => flagNamesOf(setting).map((name) => [name, setting] as const)),
);

/** Returns `server.port` for the flag `port`, and null for a name that is no setting's. */
export function settingPathOf(flagName: string): string | null {
  return settingsByFlag.get(flagName)?.path ?? null;
}

/**
 * The flag that was probably meant by an unknown name: that of a setting with this synonym or key,
 * otherwise the most similar name. `others` are additional valid names.
 */
export function suggestedFlag(name: string, others: readonly string[]): string | null {
  const wanted = name.toLowerCase().replaceAll('_', '-');
  const meant = settings.find(
    ({ key, synonyms = [] }) => synonyms.includes(wanted) || key.replaceAll('_', '-') === wanted,
  );
  if (meant === undefined) return nearestName(wanted, [...settingsByFlag.keys(), ...others]);
  return meant.shortFlag ?? meant.redisName ?? flagNamesOf(meant)[0] ?? null;
}
