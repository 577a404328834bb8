import { settingsByFlag } from '../schema/names.ts';
import { pathOf } from '../schema/setting.ts';
import type { Setting } from '../schema/setting.ts';
import type { Origin } from '../sources/origin.ts';
import type { Findings } from '../validation/findings.ts';
import { acceptTyped } from '../validation/setting-value.ts';
import { redisConfWord } from './redis-conf.ts';

/** The directives of which each line adds an item to a setting. */
export const repeatedDirectives: ReadonlyMap<string, Setting> = new Map([
  ['user', settingsByFlag.get('server-users') as Setting],
  ['rename-command', settingsByFlag.get('server-renamed-commands') as Setting],
]);

/** Adds to the items of earlier lines and of weaker sources, as Redis does. */
export function acceptRepeated(
  name: string,
  words: readonly string[],
  origin: Origin,
  findings: Findings,
): void {
  const setting = repeatedDirectives.get(name) as Setting;
  if (words.length === 0) {
    findings.refuse(origin.label, name, 'needs a value');
    return;
  }
  const earlier = findings.values.findLast(({ path }) => path === pathOf(setting))?.value ?? [];
  // A variable or a flag may hold the whole line as one word.
  const line = words.length === 1 ? words[0] : words.map(redisConfWord).join(' ');
  acceptTyped(setting, [...(earlier as readonly string[]), line], origin, findings);
}
