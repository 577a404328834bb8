import { globMatch } from '@kiwi/commands';

/**
 * Whether a pattern allows a key or a channel. As in Redis, only an empty pattern allows an empty
 * name.
 */
export function allowsName(pattern: string, name: string): boolean {
  return name === '' ? pattern === '' : globMatch(pattern, name);
}
