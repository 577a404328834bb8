import type { SeededRandom } from '@kiwi/kernel/testing';
import { Content, contentAt, contentFor } from '../stored-value.ts';
import type { ContentReader, KeyValues } from '../stored-value.ts';
import { array, bulk, integer, nothing, ok, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import { several } from '../operation-source.ts';
import type { OperationSource, Recipe } from '../operation-source.ts';

export class ListContent extends Content {
  elements: string[];

  constructor(elements: readonly string[] = []) {
    super();
    this.elements = [...elements];
  }

  describe(): string {
    const { length } = this.elements;
    return `a list of ${length}, from ${this.elements[0]} to ${this.elements[length - 1]}`;
  }
}

export const listReader: ContentReader = {
  type: 'list',
  commands: (key) => [['LRANGE', key, '0', '-1']],
  parse: ([elements]) => new ListContent(elements as readonly string[]),
};

type End = 'LEFT' | 'RIGHT';

export function push(key: string, end: End, elements: readonly string[]): Operation {
  return operation([end === 'LEFT' ? 'LPUSH' : 'RPUSH', key, ...elements], (state) => {
    const list = contentFor(state, key, ListContent);
    if (end === 'LEFT') list.elements.unshift(...elements.toReversed());
    else list.elements.push(...elements);
    return integer(list.elements.length);
  });
}

function pop(key: string, end: End, count: number): Operation {
  const name = end === 'LEFT' ? 'LPOP' : 'RPOP';
  return operation([name, key, String(count)], (state) => {
    const popped = take(state, key, end, count);
    return popped.length === 0 ? nothing : array(popped.map(bulk));
  });
}

export function lmove(source: string, target: string, from: End, to: End): Operation {
  return operation(['LMOVE', source, target, from, to], (state) => {
    const list = contentAt(state, source, ListContent);
    const element = from === 'LEFT' ? list?.elements.shift() : list?.elements.pop();
    if (list === undefined || element === undefined) return nothing;
    const { elements } = contentFor(state, target, ListContent);
    if (to === 'LEFT') elements.unshift(element);
    else elements.push(element);
    // Delete the list only now, because a list whose only element is moved within it keeps its
    // deadline.
    if (list.elements.length === 0) state.delete(source);
    return bulk(element);
  });
}

function lset(key: string, index: number, element: string): Operation {
  return operation(['LSET', key, String(index), element], (state) => {
    const list = contentAt(state, key, ListContent);
    if (list === undefined) return '-ERR no such key';
    if (index >= list.elements.length) return '-ERR index out of range';
    list.elements[index] = element;
    return ok;
  });
}

/** Keeps the elements from `start` to `stop`, both inclusive and non-negative. */
function ltrim(key: string, start: number, stop: number): Operation {
  return operation(['LTRIM', key, String(start), String(stop)], (state) => {
    const list = contentAt(state, key, ListContent);
    if (list === undefined) return ok;
    list.elements = list.elements.slice(start, stop + 1);
    if (list.elements.length === 0) state.delete(key);
    return ok;
  });
}

function linsert(key: string, pivot: string, element: string): Operation {
  return operation(['LINSERT', key, 'BEFORE', pivot, element], (state) => {
    const list = contentAt(state, key, ListContent);
    if (list === undefined) return integer(0);
    const at = list.elements.indexOf(pivot);
    if (at < 0) return integer(-1);
    list.elements.splice(at, 0, element);
    return integer(list.elements.length);
  });
}

function lrem(key: string, element: string): Operation {
  return operation(['LREM', key, '0', element], (state) => {
    const list = contentAt(state, key, ListContent);
    if (list === undefined) return integer(0);
    const before = list.elements.length;
    list.elements = list.elements.filter((one) => one !== element);
    if (list.elements.length === 0) state.delete(key);
    return integer(before - list.elements.length);
  });
}

function llen(key: string): Operation {
  return operation(['LLEN', key], (state) =>
    integer(contentAt(state, key, ListContent)?.elements.length ?? 0),
  );
}

function take(state: KeyValues, key: string, end: End, count: number): string[] {
  const list = contentAt(state, key, ListContent);
  if (list === undefined) return [];
  const { elements } = list;
  const taken =
    end === 'LEFT'
      ? elements.splice(0, count)
      : elements.splice(Math.max(0, elements.length - count)).reverse();
  if (elements.length === 0) state.delete(key);
  return taken;
}

/** Few values, so that LINSERT and LREM find them. */
const marks = 5;
const queueLength = 3000;

export const listRecipes: readonly Recipe[] = [
  { weight: 8, make: (own, dice) => push(own.key(dice, 'list'), end(dice), texts(own, dice)) },
  { weight: 2, make: (own, dice) => push(own.key(dice, 'list'), end(dice), [mark(dice)]) },
  { weight: 4, make: (own, dice) => pop(own.key(dice, 'list'), end(dice), dice.integer(1, 3)) },
  {
    weight: 3,
    make: (own, dice) => lmove(own.key(dice, 'list'), own.key(dice, 'list'), end(dice), end(dice)),
  },
  { weight: 2, make: (own, dice) => lset(own.key(dice, 'list'), dice.integer(0, 12), own.text()) },
  { weight: 1, make: (own, dice) => linsert(own.key(dice, 'list'), mark(dice), own.text()) },
  { weight: 1, make: (own, dice) => lrem(own.key(dice, 'list'), mark(dice)) },
  { weight: 1, make: (own, dice) => ltrim(own.key(dice, 'list'), dice.integer(0, 2), 40) },
  { weight: 1, make: (own, dice) => llen(own.key(dice, dice.pick(['list', 'queue']))) },
  // A long list, whose middle stays the same while both ends change.
  { weight: 3, make: (own, dice) => push(own.key(dice, 'queue'), end(dice), manyTexts(own, dice)) },
  { weight: 2, make: (own, dice) => pop(own.key(dice, 'queue'), end(dice), 20) },
  { weight: 0.3, make: (own, dice) => ltrim(own.key(dice, 'queue'), 0, queueLength - 1) },
  {
    weight: 0.5,
    make: (own, dice) => lset(own.key(dice, 'queue'), dice.integer(0, queueLength - 1), own.text()),
  },
];

function end(dice: SeededRandom): End {
  return dice.chance(0.5) ? 'LEFT' : 'RIGHT';
}

function mark(dice: SeededRandom): string {
  return `mark ${dice.integer(1, marks)}`;
}

function texts(own: OperationSource, dice: SeededRandom): string[] {
  return several(dice, 4, () => own.text());
}

function manyTexts(own: OperationSource, dice: SeededRandom): string[] {
  return several(dice, dice.chance(0.05) ? 800 : 40, () => own.text());
}
