import { isUtf8 } from 'node:buffer';
import { RuleError } from '../user/rule-error.ts';
import type { CommandRuleCheck } from '../user/selector.ts';
import { User } from '../user/user.ts';
import { hasSpaces, joinSelectors } from '../user/words.ts';
import { usersMax } from '../users.ts';

/**
 * The rules as they are meant where `acl-pubsub-default` is `allchannels`: `reset` and each new
 * selector begin with all channels. A new user also needs `allchannels` before these rules.
 * @throws OpenSelectorError
 */
export function withAllChannels(rules: readonly string[]): readonly string[] {
  return joinSelectors(rules).flatMap((rule) => {
    if (rule.toLowerCase() === 'reset') return [rule, 'allchannels'];
    return rule.startsWith('(') ? `(allchannels ${rule.slice(1)}` : rule;
  });
}

/** The users of an ACL file, and its faults. */
export interface ParsedUserFile {
  readonly users: readonly User[];
  readonly faults: readonly string[];
}

/**
 * Reads the users of an ACL file as Redis does: `user <name> <rule>...`, one per line.
 * @param text the bytes of the file (latin1), because names and patterns may be binary
 * @param hasAllChannels whether users begin with all channels instead of none
 */
export function parseUserFile(
  text: string,
  fileName: string,
  check: CommandRuleCheck,
  hasAllChannels = false,
): ParsedUserFile {
  const lines = text
    .replace(/^\xef\xbb\xbf/, '')
    .split(/\r\n?|\n/)
    .map((line) => line.replace(/^[ \t]*(?:#.*)?|[ \t]+$/g, ''));
  if (lines.some((line) => line.includes('\0'))) {
    const fault = `${fileName} is not in UTF-8, but probably in UTF-16; save it as UTF-8. `;
    return { users: [], faults: [fault] };
  }
  const words = lines.map((line) => (line === '' ? [] : line.split(' ')));
  const { users, faults } = parseUserLines(words, fileName, check, hasAllChannels);
  return { users, faults: [...typingFaults(lines, users, fileName), ...faults] };
}

/** Only ACL SAVE writes such bytes on purpose, in binary names and patterns. */
function typingFaults(lines: readonly string[], users: readonly User[], fileName: string) {
  let saved: ReadonlySet<string> | undefined;
  return lines.flatMap((line, index) => {
    const fault = typingFault(line);
    if (fault === null) return [];
    saved ??= new Set(users.map((user) => user.describe()));
    return saved.has(line) ? [] : `${fileName}:${index + 1} ${fault}. `;
  });
}

/** Each would silently give a password or a pattern that matches no client's. */
function typingFault(line: string): string | null {
  const bytes = Buffer.from(line, 'latin1');
  if (!isUtf8(bytes)) return 'is not in UTF-8; save it as UTF-8';
  const text = bytes.toString();
  if (/\u00A0| >[^ ]*\t/.test(text))
    return 'has a tab or a no-break space; separate rules by plain spaces';
  const isDecomposed = text.match(/ >[^ ]*/g)?.some((rule) => rule !== rule.normalize()) === true;
  return isDecomposed ? 'has a password with separate accents; retype it, or give its #hash' : null;
}

/** The same for lines that are divided into words. */
export function parseUserLines(
  lines: readonly (readonly string[])[],
  fileName: string,
  check: CommandRuleCheck,
  hasAllChannels: boolean,
): ParsedUserFile {
  const users = new Map<string, User>();
  const faults: string[] = [];
  for (const [index, words] of lines.entries()) {
    if (words.length === 0) continue;
    const place = `${fileName}:${index + 1}`;
    const [keyword, name, ...rules] = words;
    if (keyword !== 'user' || name === undefined) {
      faults.push(`${place} should start with user keyword followed by the username. `);
    } else if (hasSpaces(name)) {
      faults.push(`${place}: username '${name}' contains invalid characters. `);
    } else if (users.has(name)) {
      faults.push(`WARNING: Duplicate user '${name}' found on line ${index + 1}. `);
    } else {
      const { user, found } = parseUser(name, rules, check, hasAllChannels);
      users.set(name, user);
      faults.push(...found.map((fault) => `${place}: ${fault}`));
    }
  }
  if (users.size > usersMax) {
    faults.push(`${fileName}: a cluster may have ${usersMax} users at most. `);
  }
  return { users: [...users.values()], faults };
}

/** The lines of an ACL file. */
export function formatUserFile(users: readonly User[]): string {
  return users.map((user) => `${user.describe()}\n`).join('');
}

function parseUser(
  name: string,
  rules: readonly string[],
  check: CommandRuleCheck,
  hasAllChannels: boolean,
): { readonly user: User; readonly found: readonly string[] } {
  let user = new User(name);
  const found: string[] = [];
  let joined: readonly string[];
  try {
    joined = joinSelectors(rules);
    if (hasAllChannels) joined = ['allchannels', ...withAllChannels(joined)];
  } catch {
    return { user, found: ['Unmatched parenthesis in selector definition.'] };
  }
  /** Only the first of these faults is shown, because later ones may follow from it. */
  let isOther = false;
  for (const rule of joined) {
    try {
      user = user.changed([rule], check);
    } catch (error) {
      if (!(error instanceof RuleError)) throw error;
      if (error.fault === 'unknown') {
        found.push(`Error in applying operation '${rule}': ${error.message}. `);
      } else if (!isOther) {
        found.push(`${error.message}. `);
        isOther = true;
      }
    }
  }
  return { user, found };
}
