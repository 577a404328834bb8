import { allowedText } from '../schema/literals.ts';
import { parseQuantity } from '../schema/quantity.ts';
import type { Setting, SettingValue } from '../schema/settings.ts';
import type { Findings, Origin } from './findings.ts';
import { unquoted, withPlainSpaces } from '../typography.ts';
import { valueFault } from './findings.ts';
import { withoutPasswords } from './without-passwords.ts';

export const booleanWord = /^(?:true|false|yes|no|on|off|0|1)$/i;

/** Checks a value from TOML. A string means the same as in the environment. */
export function acceptTyped(
  setting: Setting,
  raw: unknown,
  origin: Origin,
  findings: Findings,
): void {
  if (typeof raw === 'string' || typeof raw === 'number' || typeof raw === 'boolean') {
    acceptText(setting, String(raw), origin, findings);
  } else if (setting.type === 'list' && isStringList(raw)) {
    acceptItems(setting, raw, origin, findings);
  } else if (setting.type === 'list' && setting.hasNumbers === true && isNumberList(raw)) {
    acceptItems(setting, raw.map(String), origin, findings);
  } else {
    refuse(setting, describe(raw), origin, findings);
  }
}

/** Checks a value that was given as text. */
export function acceptText(
  setting: Setting,
  text: string,
  origin: Origin,
  findings: Findings,
): void {
  if (setting.type === 'list' && setting.hasLines === true) {
    acceptItems(setting, text.split(/\s*\n\s*/), origin, findings);
    return;
  }
  if (setting.type === 'list') {
    const items = unwrapped(text.replace(/^\s*\[(.*)\]\s*$/, '$1')).split(/[\s,;]+/);
    acceptItems(setting, items.map(unwrapped), origin, findings);
    return;
  }
  const value = valueOf(setting, text);
  if (isUndecoded(text)) refuseUndecoded(setting, origin, findings);
  else if (value === null) refuse(setting, shown(text), origin, findings);
  else findings.accept(setting, value, origin);
  if (setting.secret === true) checkPassword(setting, text, origin, findings);
}

function acceptItems(
  setting: Setting,
  items: readonly string[],
  origin: Origin,
  findings: Findings,
): void {
  if (items.some(isUndecoded)) refuseUndecoded(setting, origin, findings);
  else findings.accept(setting, Object.freeze(items.filter((item) => item !== '')), origin);
}

function refuse(setting: Setting, found: string, origin: Origin, findings: Findings): void {
  const text = setting.secret === true ? 'something else' : found;
  findings.faults.push(valueFault(origin.label, setting.path, text, allowedText(setting)));
}

/** Decoders replace invalid bytes with U+FFFD. */
const isUndecoded = (text: string): boolean => text.includes('\uFFFD');

function refuseUndecoded(setting: Setting, origin: Origin, findings: Findings): void {
  findings.refuse(origin.label, setting.path, 'the value is not in UTF-8');
}

/**
 * Warns about a password that is probably a mistake, because clients would have to send it in
 * exactly this form.
 */
function checkPassword(setting: Setting, text: string, origin: Origin, findings: Findings): void {
  const oddity = oddityOf(text);
  if (oddity !== null) findings.notice(origin.label, setting.path, oddity);
}

function oddityOf(password: string): string | null {
  if (password === '***') return 'this is how --print-config hides a password, not the password';
  if (/\p{Cc}/u.test(password))
    return 'the password contains a control character, such as a line break';
  if (unquoted(password.trim()) !== password)
    return 'the password begins and ends with a blank or a quote';
  if (withPlainSpaces(password).normalize() !== password)
    return 'the password contains a no-break space, an invisible character or a separate accent';
  return null;
}

/** The value if the text is valid for the setting's type and range, else null. */
function valueOf(setting: Exclude<Setting, { type: 'list' }>, text: string): SettingValue | null {
  const plain = unwrapped(text);
  switch (setting.type) {
    case 'integer': {
      if (plain.toLowerCase() === setting.default) return setting.default;
      const value = parseQuantity(plain, setting.unit);
      const [min, max] = setting.range;
      return value !== null && value >= min && value <= max ? value : null;
    }
    case 'boolean':
      return booleanWord.test(plain) ? /^(?:true|yes|on|1)$/i.test(plain) : null;
    case 'choice': {
      const word = plain.toLowerCase();
      return setting.choices.includes(word) ? word : (setting.redisChoices?.[word] ?? null);
    }
    case 'string': {
      const pattern = setting.form?.pattern;
      if (pattern === undefined || pattern.test(text)) return text;
      return pattern.test(plain) ? plain : null;
    }
  }
}

/**
 * Removes surrounding blanks and quotes, which shells and `docker --env-file` leave, and replaces
 * full-width letters.
 */
function unwrapped(text: string): string {
  return unquoted(withPlainSpaces(text).trim()).normalize('NFKC').trim();
}

function isStringList(raw: unknown): raw is readonly string[] {
  return Array.isArray(raw) && raw.every((item) => typeof item === 'string');
}

function isNumberList(raw: unknown): raw is readonly number[] {
  return Array.isArray(raw) && raw.every((item) => typeof item === 'number');
}

const shown = (text: string): string =>
  /^-?\d+(?:\.\d+)?$/.test(text) ? text : JSON.stringify(withoutPasswords(text));

/** Formats a value so that an operator recognises it. */
export function describe(raw: unknown): string {
  if (Array.isArray(raw)) return `[${raw.map(describe).join(', ')}]`;
  if (typeof raw === 'string') return JSON.stringify(raw);
  if (raw instanceof Date) return raw.toISOString();
  if (typeof raw === 'object' && raw !== null) return 'a table';
  return String(raw);
}
