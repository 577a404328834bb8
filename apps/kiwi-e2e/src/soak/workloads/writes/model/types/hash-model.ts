import type { SeededRandom } from '@kiwi/kernel/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { Content, contentAt, contentFor, pairsOf } from '../stored-value.ts';
import type { ContentReader } from '../stored-value.ts';
import { array, bulk, integer, nothing, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import { several } from '../operation-source.ts';
import type { OperationSource, Recipe } from '../operation-source.ts';

/**
 * The fields that may have deadlines. They have fixed names, so that all of them can be read at
 * once.
 */
const timedFields = Array.from({ length: 20 }, (_, i) => `f${i + 1}`);

/** A hash with the deadlines of its fields. */
class HashContent extends Content {
  fields = new Map<string, string>();
  /** Unix milliseconds by field, for fields with a deadline. */
  readonly deadlines = new Map<string, number>();

  describe(): string {
    return `a hash of ${this.fields.size} fields, ${this.deadlines.size} of them with deadlines`;
  }
}

export const hashReader: ContentReader = {
  type: 'hash',
  commands: (key) => [
    ['HGETALL', key],
    ['HPEXPIRETIME', key, 'FIELDS', String(timedFields.length), ...timedFields],
  ],
  parse: ([flat, times]) => {
    const hash = new HashContent();
    hash.fields = pairsOf(flat);
    (times as readonly PlainReply[]).forEach((time, i) => {
      if (Number(time) >= 0) hash.deadlines.set(timedFields[i] ?? '', Number(time));
    });
    return hash;
  },
};

export function hset(key: string, texts: ReadonlyMap<string, string>): Operation {
  return operation(['HSET', key, ...[...texts].flat()], (state) => {
    const { fields, deadlines } = contentFor(state, key, HashContent);
    const before = fields.size;
    for (const [field, text] of texts) {
      fields.set(field, text);
      deadlines.delete(field);
    }
    return integer(fields.size - before);
  });
}

function hincrby(key: string, field: string, by: number): Operation {
  return operation(['HINCRBY', key, field, String(by)], (state) => {
    const { fields } = contentFor(state, key, HashContent);
    const sum = Number(fields.get(field) ?? '0') + by;
    fields.set(field, String(sum));
    return integer(sum);
  });
}

function hdel(key: string, names: readonly string[]): Operation {
  return operation(['HDEL', key, ...names], (state) => {
    const content = contentAt(state, key, HashContent);
    if (content === undefined) return integer(0);
    const removed = names.filter((name) => content.fields.delete(name));
    for (const name of removed) content.deadlines.delete(name);
    if (content.fields.size === 0) state.delete(key);
    return integer(removed.length);
  });
}

function hlen(key: string): Operation {
  return operation(['HLEN', key], (state) =>
    integer(contentAt(state, key, HashContent)?.fields.size ?? 0),
  );
}

function hget(key: string, field: string): Operation {
  return operation(['HGET', key, field], (state) => {
    const text = contentAt(state, key, HashContent)?.fields.get(field);
    return text === undefined ? nothing : bulk(text);
  });
}

/** @param names from `timedFields` */
export function hpexpireat(key: string, deadline: number, names: readonly string[]): Operation {
  const args = [String(deadline), 'FIELDS', String(names.length), ...names];
  return operation(['HPEXPIREAT', key, ...args], (state) => {
    const content = contentAt(state, key, HashContent);
    const codes = names.map((name) => {
      if (content?.fields.has(name) !== true) return integer(-2);
      content.deadlines.set(name, deadline);
      return integer(1);
    });
    return array(codes);
  });
}

function hpersist(key: string, names: readonly string[]): Operation {
  const args = ['FIELDS', String(names.length), ...names];
  return operation(['HPERSIST', key, ...args], (state) => {
    const content = contentAt(state, key, HashContent);
    const codes = names.map((name) => {
      if (content?.fields.has(name) !== true) return integer(-2);
      return integer(content.deadlines.delete(name) ? 1 : -1);
    });
    return array(codes);
  });
}

const largeFields = 4000;

export const hashRecipes: readonly Recipe[] = [
  {
    weight: 10,
    make: (own, dice) => hset(own.key(dice, 'small'), own.texts(smallFields(dice, 3))),
  },
  { weight: 2, make: (own, dice) => hincrby(own.key(dice, 'small'), 'n', 1) },
  { weight: 4, make: (own, dice) => setLarge(own, dice) },
  { weight: 3, make: (own, dice) => remove(own, dice) },
  { weight: 2, make: (own, dice) => hlen(own.key(dice, dice.pick(['small', 'large']))) },
  { weight: 1, make: (own, dice) => hget(own.key(dice, 'small'), dice.pick(timedFields)) },
  {
    weight: 3,
    make: (own, dice) =>
      hpexpireat(
        own.key(dice, dice.pick(['small', 'large'])),
        own.deadlineMs(),
        smallFields(dice, 4),
      ),
  },
  {
    weight: 1,
    make: (own, dice) =>
      hpersist(own.key(dice, dice.pick(['small', 'large'])), smallFields(dice, 4)),
  },
];

/** Sometimes sets many fields, so that the hash soon becomes large again after it was deleted. */
function setLarge(own: OperationSource, dice: SeededRandom): Operation {
  const atMost = dice.chance(0.1) ? 500 : 8;
  return hset(own.key(dice, 'large'), own.texts(fieldsOfLarge(dice, atMost)));
}

function remove(own: OperationSource, dice: SeededRandom): Operation {
  if (dice.chance(0.5)) return hdel(own.key(dice, 'small'), smallFields(dice, 4));
  return hdel(own.key(dice, 'large'), fieldsOfLarge(dice, 8));
}

function smallFields(dice: SeededRandom, atMost: number): string[] {
  return several(dice, atMost, () => dice.pick(timedFields));
}

function fieldsOfLarge(dice: SeededRandom, atMost: number): string[] {
  return several(dice, atMost, () => `f${dice.integer(1, largeFields)}`);
}
