/**
 * The conditions of EXEC. A session queues them as the first command of their transaction, so that
 * they are routed, checked and retried with it. Clients cannot send that command.
 *
 *     EXECIF <condition> <key> <value, or an empty text> ...
 */
import type { Database } from '@kiwi/keyspace';
import { CommandError, wrongType } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { meets } from './comparison.ts';
import { isString } from './string-value.ts';

const width = 3;
const invalidSyntax = new CommandError('ERR invalid check condition syntax');

export const execGuard: DataCommand = {
  name: 'execif',
  arity: -(1 + width),
  group: 'transactions',
  flags: ['noscript'],
  categories: [],
  keys: [{ type: 'range', first: 2, last: -2, step: width, flags: ['RO', 'access'] }],
  since: '9.2.0',
  summary: 'Holds the conditions of a transaction.',
  complexity: 'O(1) for each condition.',
  work: 'constant',
  handler: () => {
    throw new Error('the conditions of a transaction have run as a command');
  },
};

export function isExecCondition(word: string): boolean {
  return /^(?:ifeq|ifne|nx|xx)$/i.test(word);
}

/** The call of {@link execGuard} for a client's EXEC. Throws for wrong arguments. */
export function guardOf(exec: readonly string[]): string[] {
  const guard = [execGuard.name];
  for (let at = 1; at < exec.length;) {
    const word = exec[at++] as string;
    const key = exec[at++];
    const value = word.length === 2 ? '' : exec[at++];
    if (!isExecCondition(word) || key === undefined || value === undefined) throw invalidSyntax;
    guard.push(word.toUpperCase(), key, value);
  }
  return guard;
}

/** Whether a transaction may run. It is the reply of EXEC if a compared key is not a string. */
export function conditionsHold(db: Database, guard: readonly string[]): boolean | string {
  for (let at = 1; at < guard.length; at += width) {
    const [name = '', key = '', operand = ''] = guard.slice(at, at + width);
    if (name === 'NX' || name === 'XX') {
      if (db.has(key) === (name === 'NX')) return false;
      continue;
    }
    const value = db.peek(key);
    if (value !== undefined && !isString(value)) {
      return `EXECABORT Transaction discarded because of: ${wrongType.message}`;
    }
    if (!meets(value, { name, operand })) return false;
  }
  return true;
}
