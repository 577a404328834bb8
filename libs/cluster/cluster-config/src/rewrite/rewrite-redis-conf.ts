import { createHash } from 'node:crypto';
import { redisConfWord, splitWords } from '../redis/redis-conf.ts';
import type { ParameterChange } from './rewrite-file.ts';

/**
 * Sets directives in the text of a redis.conf and leaves the rest unchanged. Missing directives are
 * added at the end.
 */
export function rewriteRedisConf(text: string, changes: readonly ParameterChange[]): string {
  const newline = /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';
  let lines = text.replace(/(\r\n|\n|\r)$/, '').split(/\r\n|\n|\r/);
  for (const { name, value } of changes) {
    const own = new RegExp(`^\\s*${name}(\\s|$)`, 'i');
    if (name === 'requirepass') lines = withDefaultPassword(lines, value);
    const at = lines.findIndex((line) => own.test(line));
    // `client-output-buffer-limit` takes its words as separate arguments.
    const words = name === 'client-output-buffer-limit' ? value.split(' ') : [value];
    const changed = [name, ...words.map(redisConfWord)].join(' ');
    lines = lines.flatMap((line, i) => (i === at ? [changed] : own.test(line) ? [] : [line]));
    if (at < 0) lines.push(changed);
  }
  return `${lines.join(newline)}${newline}`;
}

/**
 * Redis repeats `requirepass` as a hash in the line of the default user. That hash must change as
 * well, or the old password would be valid again at the next start.
 */
function withDefaultPassword(lines: readonly string[], password: string): string[] {
  const line = lines.findLast((one) => /^\s*requirepass\s/i.test(one));
  const [, old = ''] = splitWords(line ?? '') ?? [];
  const rule = (text: string): string =>
    text === '' ? 'nopass' : `#${createHash('sha256').update(text).digest('hex')}`;
  const isRepeated = (one: string): boolean => old !== '' && /^\s*user\s+default\s/i.test(one);
  return lines.map((one) => (isRepeated(one) ? one.replace(rule(old), rule(password)) : one));
}
