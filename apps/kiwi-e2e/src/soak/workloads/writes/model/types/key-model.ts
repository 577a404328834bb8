import type { SeededRandom } from '@kiwi/kernel/testing';
import { integer, ok, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import { keyKinds } from '../operation-source.ts';
import type { KeyKind, OperationSource, Recipe } from '../operation-source.ts';
import type { StoredValue } from '../stored-value.ts';

export function del(keys: readonly string[]): Operation {
  return operation(['DEL', ...keys], (state) =>
    integer(keys.filter((key) => state.delete(key)).length),
  );
}

export function rename(from: string, to: string): Operation {
  return operation(['RENAME', from, to], (state) => {
    const value = state.get(from);
    if (value === undefined) return '-ERR no such key';
    state.delete(from);
    state.set(to, value);
    return ok;
  });
}

function copy(from: string, to: string): Operation {
  return operation(['COPY', from, to, 'REPLACE'], (state) => {
    const value = state.get(from);
    if (value === undefined) return integer(0);
    state.set(to, { content: value.content.copy(), deadline: value.deadline });
    return integer(1);
  });
}

export function pexpireat(key: string, deadline: number): Operation {
  return expiry(['PEXPIREAT', key, String(deadline)], key, deadline);
}

export function expire(key: string, seconds: number): Operation {
  return expiry(['EXPIRE', key, String(seconds)], key, 'some');
}

function persist(key: string): Operation {
  return operation(['PERSIST', key], (state) => {
    const value = state.get(key);
    if (value === undefined || value.deadline === null) return integer(0);
    value.deadline = null;
    return integer(1);
  });
}

/** Only for a database that belongs to a single writer. */
function flushdb(): Operation {
  return operation(['FLUSHDB'], (state) => {
    state.clear();
    return ok;
  });
}

function expiry(
  args: readonly string[],
  key: string,
  deadline: StoredValue['deadline'],
): Operation {
  return operation(args, (state) => {
    const value = state.get(key);
    if (value === undefined) return integer(0);
    value.deadline = deadline;
    return integer(1);
  });
}

const aCenturyInSeconds = 3_000_000_000;
/** Kinds with several keys, which are deleted from time to time. */
const short: readonly KeyKind[] = ['small', 'log', 'counter', 'list', 'stream', 'set', 'ranking'];
const long: readonly KeyKind[] = [
  'large',
  'queue',
  'river',
  'blob',
  'bits',
  'counted',
  'crowd',
  'scores',
];

export const keyRecipes: readonly Recipe[] = [
  { weight: 6, make: (own, dice) => del(own.keys(dice, 'string', 3)) },
  { weight: 2, make: (own, dice) => del([own.key(dice, dice.pick(short))]) },
  { weight: 0.05, make: (own, dice) => del([own.key(dice, dice.pick(long))]) },
  { weight: 3, make: (own, dice) => rename(...own.twoKeys(dice, 'string')) },
  { weight: 1, make: (own, dice) => rename(...own.twoKeys(dice, dice.pick(short))) },
  { weight: 1, make: (own, dice) => copy(...own.twoKeys(dice, dice.pick(short))) },
  { weight: 4, make: (own, dice) => pexpireat(anyKey(own, dice), own.deadlineMs()) },
  { weight: 2, make: (own, dice) => expire(anyKey(own, dice), aCenturyInSeconds) },
  { weight: 2, make: (own, dice) => persist(anyKey(own, dice)) },
];

/** For a group with its own database. */
export const flushRecipe: Recipe = { weight: 0.5, make: () => flushdb() };

function anyKey(own: OperationSource, dice: SeededRandom): string {
  return own.key(dice, dice.pick(keyKinds));
}
