// These functions compare rules, and not the commands of a release, because `apply` depends on
// them. So they may see a loss where other rules allow the same, but they miss none.
import type { CommandRules } from './command-rules.ts';
import type { Selector } from './selector.ts';
import type { User } from './user.ts';

/** Whether a change may forbid a call that was allowed. */
export function losesRights(before: User, after: User): boolean {
  if (after.isUnrestricted) return false;
  return before.selectors.some((selector, at) => !covers(after.selectors[at], selector));
}

/** Whether a change may refuse a login that was accepted. */
export function losesLogin({ account: before }: User, { account: after }: User): boolean {
  if (!before.isEnabled) return false;
  if (!after.isEnabled) return true;
  if (after.needsNoPassword) return false;
  const kept = new Set(after.passwords);
  return before.needsNoPassword || before.passwords.some((hash) => !kept.has(hash));
}

function covers(wide: Selector | undefined, narrow: Selector): boolean {
  if (wide === undefined) return false;
  const { keys, channels, databases, commands } = wide;
  const hasChannels =
    !narrow.channels.isAll &&
    [...narrow.channels.patterns].every((one) => channels.patterns.has(one));
  return (
    (channels.isAll || hasChannels) &&
    keys.covers(narrow.keys) &&
    databases.covers(narrow.databases) &&
    coversCommands(commands, narrow.commands)
  );
}

/** The last rule that matches decides. So more `+` rules and fewer `-` rules only allow more. */
function coversCommands(wide: CommandRules, narrow: CommandRules): boolean {
  if (wide.isAll) return true;
  if (narrow.allowsOthers && !wide.allowsOthers) return false;
  const positions = new Map(wide.exceptions.map((rule, at) => [rule, at]));
  const former = new Set(narrow.exceptions);
  if (wide.exceptions.some((rule) => rule.startsWith('-') && !former.has(rule))) return false;
  // Each grant must stay, and no denial may move behind it.
  let lastDenial = -1;
  for (const rule of narrow.exceptions) {
    const position = positions.get(rule) ?? -1;
    if (rule.startsWith('-')) lastDenial = Math.max(lastDenial, position);
    else if (position <= lastDenial) return false;
  }
  return true;
}
