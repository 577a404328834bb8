import type { SeededRandom } from '@kiwi/kernel/testing';
import type { ContentReader, KeyValues } from '../stored-value.ts';
import { array, integer, nothing, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import { several } from '../operation-source.ts';
import type { OperationSource, Recipe } from '../operation-source.ts';
import { Content, contentAt, contentFor } from '../stored-value.ts';

class SetContent extends Content {
  readonly members: Set<string>;
  /**
   * Number of members that may be missing. They were removed at random, and the reply that named
   * them was lost.
   */
  missing = 0;

  constructor(members: Iterable<string> = []) {
    super();
    this.members = new Set(members);
  }

  override equals(found: Content): boolean {
    if (!(found instanceof SetContent)) return false;
    if (found.members.size !== this.members.size - this.missing) return false;
    for (const member of found.members) if (!this.members.has(member)) return false;
    return true;
  }

  describe(): string {
    const some = [...this.members].sort().slice(0, 5).join(', ');
    return `a set of ${this.members.size - this.missing}: ${some}...`;
  }
}

export const setReader: ContentReader = {
  type: 'set',
  commands: (key) => [['SMEMBERS', key]],
  parse: ([members]) => new SetContent(members as readonly string[]),
};

export function sadd(key: string, members: readonly string[]): Operation {
  return operation(['SADD', key, ...members], (state) => {
    const set = contentFor(state, key, SetContent).members;
    const before = set.size;
    for (const member of members) set.add(member);
    return integer(set.size - before);
  });
}

function srem(key: string, members: readonly string[]): Operation {
  return operation(['SREM', key, ...members], (state) => {
    const set = contentAt(state, key, SetContent)?.members ?? new Set();
    const removed = members.filter((member) => set.delete(member)).length;
    if (set.size === 0) state.delete(key);
    return integer(removed);
  });
}

function smove(from: string, to: string, member: string): Operation {
  return operation(['SMOVE', from, to, member], (state) => {
    const source = contentAt(state, from, SetContent)?.members;
    if (source?.delete(member) !== true) return integer(0);
    if (source.size === 0) state.delete(from);
    contentFor(state, to, SetContent).members.add(member);
    return integer(1);
  });
}

function sunionstore(target: string, sources: readonly string[]): Operation {
  return operation(['SUNIONSTORE', target, ...sources], (state) =>
    store(state, target, new Set(sources.flatMap((key) => [...membersAt(state, key)]))),
  );
}

/** Stores the members of the first set that the other does not contain. */
function sdiffstore(target: string, first: string, other: string): Operation {
  return operation(['SDIFFSTORE', target, first, other], (state) => {
    const without = membersAt(state, other);
    const left = [...membersAt(state, first)].filter((member) => !without.has(member));
    return store(state, target, new Set(left));
  });
}

function scard(key: string): Operation {
  return operation(['SCARD', key], (state) => integer(membersAt(state, key).size));
}

function sismember(key: string, member: string): Operation {
  return operation(['SISMEMBER', key, member], (state) =>
    integer(membersAt(state, key).has(member) ? 1 : 0),
  );
}

/**
 * Removes random members, which only the reply names. If the reply was lost, only new members may
 * be added afterwards.
 */
export function spop(key: string, count: number): Operation {
  return operation(['SPOP', key, String(count)], (state, reply) => {
    const content = contentAt(state, key, SetContent);
    if (content === undefined) return array([]);
    const { members } = content;
    const number = Math.min(count, members.size - content.missing);
    if (reply === undefined) content.missing += number;
    else {
      const popped = reply.slice(2, -1).split(' ');
      const known = popped.filter((text) => members.delete(text.slice(1)));
      if (known.length !== number || popped.length !== number) {
        return `${number} of ${members.size + known.length} members`;
      }
    }
    if (members.size === content.missing) state.delete(key);
    return reply ?? nothing;
  });
}

function membersAt(state: KeyValues, key: string): ReadonlySet<string> {
  return contentAt(state, key, SetContent)?.members ?? new Set();
}

function store(state: KeyValues, target: string, members: ReadonlySet<string>): string {
  state.delete(target);
  if (members.size > 0) state.set(target, { content: new SetContent(members), deadline: null });
  return integer(members.size);
}

/**
 * Members of small sets. Most are numbers, so that a set is stored as integers until a word is
 * added.
 */
const fewMembers = 30;
const manyMembers = 3000;

export const setRecipes: readonly Recipe[] = [
  { weight: 5, make: (own, dice) => sadd(own.key(dice, 'set'), members(dice, 4)) },
  { weight: 3, make: (own, dice) => srem(own.key(dice, 'set'), members(dice, 4)) },
  { weight: 2, make: (own, dice) => smove(...own.twoKeys(dice, 'set'), member(dice)) },
  { weight: 0.5, make: (own, dice) => sunionstore(own.key(dice, 'set'), own.keys(dice, 'set', 3)) },
  {
    weight: 0.5,
    make: (own, dice) => sdiffstore(own.key(dice, 'set'), ...own.twoKeys(dice, 'set')),
  },
  { weight: 0.5, make: (own, dice) => sismember(own.key(dice, 'set'), member(dice)) },
  {
    weight: 2,
    make: (own, dice) => sadd(own.key(dice, 'crowd'), many(dice, dice.chance(0.1) ? 500 : 8)),
  },
  { weight: 2, make: (own, dice) => srem(own.key(dice, 'crowd'), many(dice, 8)) },
  { weight: 0.5, make: (own, dice) => scard(own.key(dice, dice.pick(['set', 'crowd']))) },
  { weight: 4, make: (own, dice) => sadd(own.key(dice, 'lottery'), tickets(own, dice)) },
];

/** Only the reply tells the result, so these operations cannot be part of a transaction. */
export const drawRecipes: readonly Recipe[] = [
  { weight: 3, make: (own, dice) => spop(own.key(dice, 'lottery'), dice.integer(1, 5)) },
];

function member(dice: SeededRandom): string {
  const number = dice.integer(1, fewMembers);
  return dice.chance(0.1) ? `word ${number}` : String(number);
}

function members(dice: SeededRandom, atMost: number): string[] {
  return several(dice, atMost, () => member(dice));
}

function many(dice: SeededRandom, atMost: number): string[] {
  return several(dice, atMost, () => `m${dice.integer(1, manyMembers)}`);
}

function tickets(own: OperationSource, dice: SeededRandom): string[] {
  return several(dice, dice.chance(0.1) ? 200 : 4, () => own.text());
}
