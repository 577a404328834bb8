import type { SeededRandom } from '@kiwi/kernel/testing';
import type { ValueType } from '@kiwi/keyspace';
import { laterSequences, randomCommands, randomScriptedCommands } from '@kiwi/redis-oracle';
import { callsOf, forms } from '../../../bounded-memory/calls.ts';
import { casesByType, genericCases } from '../../../bounded-memory/command-cases.ts';
import { keysOf, shapes, stepsToBuild } from '../../../bounded-memory/values.ts';
import type { Command, Shape } from '../../../bounded-memory/values.ts';
import type { FillPlan } from './fill-plan.ts';
import { article, articleBytes, query } from './searched-keys.ts';

/** The commands that one client sends at once. */
export type Burst = readonly Command[];

/** Keys of one type and shape. Their names are the prefix and a number. */
interface Family {
  readonly prefix: string;
  readonly type: ValueType;
  readonly shape: Shape;
}

/** Rough sizes in memory. They only decide how much a round writes. */
const overheadBytes = { key: 500, element: 100 };
/** So many rounds of growth write about as much as a node can hold. */
export const roundsToFill = 6;

/** Unlike COPY, it makes values that share no strings. */
const restoring = `local payload = redis.call('DUMP', KEYS[1])
  for i = 2, #KEYS do redis.call('RESTORE', KEYS[i], 0, payload) end`;

/** Draws the commands of the fill test. */
export class FillLoad {
  readonly #dice: SeededRandom;
  readonly #plan: FillPlan;
  readonly #roomBytes: number;
  readonly #families: Family[] = [];

  /** @param roomBytes about how much the cluster can hold */
  constructor(dice: SeededRandom, plan: FillPlan, roomBytes: number) {
    this.#dice = dice;
    this.#plan = plan;
    this.#roomBytes = roomBytes;
  }

  /** Indexes cover database 0. The oracle's commands run in the other of these two. */
  get db(): number {
    return this.#plan.hasIndexes ? 0 : 9;
  }

  /** Adds keys of the plan's kind. The bursts of one stage may run at the same time. */
  growth(): Burst[][] {
    const dice = this.#dice;
    const { keys, types } = this.#plan;
    const isLarge = keys === 'mixed' ? dice.chance(0.5) : keys === 'large';
    const elementBytes = dice.pick(isLarge ? [8, 320, 2000, 70_000] : [8, 80, 320, 2000]);
    const bytes = Math.min(
      (this.#roomBytes / roundsToFill) * (isLarge ? dice.pick([1, 1, 3]) : 1),
      this.#plan.elements * (elementBytes + overheadBytes.element),
    );
    const elements = isLarge
      ? Math.ceil(bytes / dice.pick([1, 2, 8]) / (elementBytes + overheadBytes.element))
      : dice.pick([1, 4, 20, 150]);
    const stages = this.#family(dice.pick(types), elements, elementBytes, bytes);
    return this.#plan.hasIndexes ? [...stages, this.#articles()] : stages;
  }

  /** Fills the heap where the plan's keys take little of it. */
  ballast(): Burst[][] {
    return this.#family('hash', 20, 10_000, this.#roomBytes / roundsToFill);
  }

  /** A case of the memory test on earlier keys: a large read, a large result, or a change. */
  demand(): Burst {
    const dice = this.#dice;
    const { prefix, type, shape } = dice.pick(this.#families);
    const { keeping, consuming } = dice.chance(0.15) ? genericCases : casesByType[type];
    const line = dice.pick([...keeping, ...consuming].filter((one) => !one.startsWith('FLUSH')));
    // Sizes far beyond the memory, and waits, would only cost time.
    const draws = Math.ceil(this.#roomBytes / (shape.elementBytes + 4 * overheadBytes.element));
    const size = Math.round(this.#roomBytes * dice.pick([0.1, 0.5, 1.5]));
    const brief = line
      .replace(/\b[1-6]0{7,8}\b/, `${size}`)
      .replace('-ALL', `-${Math.min(draws, this.#plan.elements)}`)
      .replace(/(?<=^B[LZ]MPOP )1|(?<=^B[LRZ].* )1$/, '0.01');
    const repeats = / \*[^K]|COUNTED/.test(line);
    const some = { ...shape, keys: Math.min(shape.keys, repeats ? 1 : 10) };
    const repeatedBytes = shape.elementBytes * (type === 'string' ? shape.elements : 1);
    const isEndless = repeats && repeatedBytes > 20_000;
    const calls = callsOf(brief, isEndless ? shapes.small : some);
    const burst = dice.pick(Object.values(forms))(calls, keysOf(some));
    return burst.map((args) => args.map((word) => word.replace('{k}', prefix)));
  }

  /** The oracle's commands, which have all options. They use a few small keys of their own. */
  variety(): Burst {
    const dice = this.#dice;
    const later = (seed: number, count: number) => dice.pick(laterSequences(seed, count)).commands;
    const generate = dice.pick([randomCommands, randomCommands, randomScriptedCommands, later]);
    const calls = generate(dice.uint32(), 25).filter(([name = '']) => !/^flush/i.test(name));
    // No command waits inside a transaction.
    const atOnce = (call: Command) =>
      call.some((word) => /^b[lrz]/i.test(word)) ? forms.multi([call]) : [call];
    return [['SELECT', `${9 - this.db}`], ...calls.flatMap(atOnce)];
  }

  #articles(): Burst[] {
    const dice = this.#dice;
    const length = Math.ceil(this.#roomBytes / roundsToFill / articleBytes / this.#plan.clients);
    return Array.from({ length: this.#plan.clients }, () => [
      ...Array.from({ length }, () => article(dice)),
      ...dice.pick([forms.pipeline, forms.multi])([query(dice)]),
    ]);
  }

  #family(type: ValueType, elements: number, elementBytes: number, bytes: number): Burst[][] {
    const dice = this.#dice;
    const keyBytes = overheadBytes.key + elements * (elementBytes + overheadBytes.element);
    const shape = { keys: Math.max(1, Math.round(bytes / keyBytes)), elements, elementBytes };
    const prefix = `${dice.pick(['{k}', 'k'])}${this.#families.length}:`;
    this.#families.push({ prefix, type, shape });
    const hasDeadlines = dice.chance(0.4);
    const build = (key: string): Command[] => {
      const calls = [...stepsToBuild(type, shape, key)].flat();
      return hasDeadlines
        ? [...calls.flatMap(withFieldDeadlines), ['EXPIRE', key, '99999']]
        : calls;
    };
    const [first = '', ...others] = keysOf(shape).map((key) => key.replace('{k}', prefix));
    const copies = (keys: string[]) => keys.map((key) => ['COPY', first, key]);
    const multiply = dice.pick<(keys: string[]) => Burst>([
      (keys) => keys.flatMap(build),
      (keys) => forms.multi(keys.flatMap(build)),
      copies,
      (keys) => forms.multi(copies(keys)),
      (keys) => forms.script(copies(keys), [first, ...keys]),
      (keys) => [['EVAL', restoring, `${keys.length + 1}`, first, ...keys]],
    ]);
    const share = Math.min(5000, Math.ceil(others.length / this.#plan.clients));
    const bursts: Burst[] = [];
    while (others.length > 0) bursts.push(multiply(others.splice(0, share)));
    return [[build(first)], bursts];
  }
}

function withFieldDeadlines(call: Command): Command[] {
  const [name, key = '', ...pairs] = call;
  if (name !== 'HSET') return [call];
  const fields = pairs.filter((_, i) => i % 4 === 0);
  return [call, ['HEXPIRE', key, '99999', 'FIELDS', `${fields.length}`, ...fields]];
}
