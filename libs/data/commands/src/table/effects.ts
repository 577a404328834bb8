import type { Database } from '@kiwi/keyspace';

/**
 * Receives what a write did, for servers that follow Kiwi and repeat it. They have the same data,
 * but another clock, other random numbers and possibly another release.
 */
export interface Effects {
  /**
   * Replaces the running command by commands that have the same result anywhere and at any time.
   * Without commands, there is nothing to repeat.
   */
  replace(...commands: readonly (readonly string[])[]): void;
  /** As `replace`, for any number of commands. A spread of too many would overflow the stack. */
  replaceAll(commands: readonly (readonly string[])[]): void;
}

/** What a command did to the deadline of a key that existed. */
export function deadlineEffect(db: Database, key: string): readonly string[] {
  if (!db.has(key)) return ['DEL', key];
  const deadlineMs = db.deadline(key);
  return deadlineMs === null ? ['PERSIST', key] : ['PEXPIREAT', key, String(deadlineMs)];
}

/** What a command did to fields of a hash that may have got deadlines or disappeared. */
export function fieldEffects(
  db: Database,
  key: string,
  fields: readonly string[],
): (readonly string[])[] {
  const value = db.peek(key);
  const hash = typeof value === 'object' && value.type === 'hash' ? value : undefined;
  return fields.flatMap((field) => {
    if (hash?.has(field) !== true) return [['HDEL', key, field]];
    const deadlineMs = hash.deadlineOf(field);
    if (deadlineMs === undefined) return [];
    return [['HPEXPIREAT', key, String(deadlineMs), 'FIELDS', '1', field]];
  });
}

const wordsPerCommand = 1000;

/** Commands that begin with `head`, and together have all these words. No pair is divided. */
export function inCommands(head: readonly string[], words: readonly string[]): string[][] {
  return Array.from({ length: Math.ceil(words.length / wordsPerCommand) }, (_, i) => [
    ...head,
    ...words.slice(i * wordsPerCommand, (i + 1) * wordsPerCommand),
  ]);
}
