import { formatQuantity } from './quantity.ts';
import type { Unit } from './quantity.ts';
import type { Setting, SettingValue } from './settings.ts';

/** The accepted values, in words. */
export function allowedText(setting: Setting): string {
  const orUnlimited = setting.default === 'unlimited' ? ', or "unlimited"' : '';
  switch (setting.type) {
    case 'integer':
      return rangeText(...setting.range, setting.unit) + orUnlimited;
    case 'string':
      return setting.form?.text ?? 'any text';
    case 'choice':
      return setting.choices.map((choice) => `"${choice}"`).join(' or ');
    case 'boolean':
      return 'true or false';
    case 'list':
      return `a list of ${setting.hasNumbers === true ? 'numbers' : 'strings'}`;
  }
}

function rangeText(min: number, max: number, unit?: Unit): string {
  if (unit === undefined) return `an integer from ${min} to ${max}`;
  const what = unit === 'bytes' ? 'a size' : 'a duration';
  if (max === Number.MAX_SAFE_INTEGER) return `${what}, like "512mb" or "2gb"`;
  return `${what} from ${formatQuantity(min, unit)} to ${formatQuantity(max, unit)}`;
}

/** The default in the form that people write in a TOML file: `"1gb"` rather than 1073741824. */
export function defaultLiteral(setting: Setting): string {
  if (setting.type !== 'integer' || setting.unit === undefined) return tomlLiteral(setting.default);
  if (setting.default === 'unlimited') return tomlLiteral(setting.default);
  const text = formatQuantity(setting.default, setting.unit);
  return /^\d+$/.test(text) ? text : tomlLiteral(text);
}

/** The value as TOML. */
export function tomlLiteral(value: SettingValue): string {
  if (typeof value === 'string') return JSON.stringify(value).replaceAll('\u007f', '\\u007f');
  if (typeof value === 'object') return `[${value.map((item) => tomlLiteral(item)).join(', ')}]`;
  return String(value);
}
