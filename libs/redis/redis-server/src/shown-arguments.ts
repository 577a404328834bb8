import { secretParameters } from './parameters/redis-parameters.ts';

const named: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '"': '\\"',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\x07': '\\a',
  '\b': '\\b',
};

/** A byte string as Redis shows it to people: in quotes, with unprintable bytes as `\xff`. */
export function representation(text: string): string {
  const escaped = text.replaceAll(
    /[\\"]|[^ -~]/g,
    (char) => named[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return `"${escaped}"`;
}

const hidden = '(redacted)';

/** Removes passwords. */
export function withoutSecrets(args: readonly string[]): readonly string[] {
  const name = (args[0] as string).toLowerCase();
  if (name === 'auth') return args.map((arg, i) => (i === 0 ? arg : hidden));
  if (name === 'hello') {
    const at = args.findIndex((arg, i) => i > 1 && arg.toLowerCase() === 'auth');
    return at < 0 ? args : args.map((arg, i) => (i > at && i <= at + 2 ? hidden : arg));
  }
  if (name === 'config') {
    return args.map((arg, i) =>
      i > 2 && secretParameters.has((args[i - 1] as string).toLowerCase()) ? hidden : arg,
    );
  }
  if (name === 'acl') return withoutUserSecrets(args);
  return args;
}

function withoutUserSecrets(args: readonly string[]): readonly string[] {
  const subcommand = args[1]?.toLowerCase();
  if (subcommand === 'setuser') return args.map((arg, i) => (i > 1 ? hidden : arg));
  if (subcommand !== 'dryrun' || args.length < 4) return args;
  return [...args.slice(0, 3), ...withoutSecrets(args.slice(3))];
}

/** Text as the name of a field of INFO, where `#` begins a section and `:` the value. */
export function fieldName(text: string): string {
  return text.replaceAll(/[^!-~]|[#:]/g, '_');
}
