import { expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import { isIndexedCollection, visitContent } from '@kiwi/keyspace';
import type { ContentCursor } from '@kiwi/keyspace';
import { MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import { Choice } from './grammar/choice.ts';
import { largeValueCall } from './grammar/large-values.ts';
import { randomCommands } from './random-commands.ts';

/** `ORACLE_SEEDS=100` compares 100 random sequences of commands. */
const seeds = Array.from({ length: Number(process.env['ORACLE_SEEDS'] ?? 1) }, (_, i) => i + 1);
const commandCount = 1500;

/** A member whose budget begins with the command of this number. */
class Member extends CommandRunner {
  readonly #runs = new MemoryRuns();
  readonly #budget: number | null;
  readonly #from: number;

  constructor(budget: number | null, from = 0) {
    super(dataCommands);
    this.#budget = budget;
    this.#from = from;
  }

  /** Entries have one to several commands, and some are followed by a checkpoint or a restart. */
  async step(i: number, args: readonly string[]): Promise<string> {
    const { keyspace } = this;
    if (i === this.#from && this.#budget !== null) {
      keyspace.diskSettings = { ...onDisk(this.#budget), movedPerStep: 1 };
    }
    this.isWithinEntry = i % 7 < 3;
    this.advance(3);
    keyspace.expireDue(20);
    const reply = this.raw(i % 2 === 0 ? 2 : 3, ...args);
    if (i % 35 === 34 && keyspace.disk?.isMoving === false) {
      await this.#runs.save(keyspace);
      if (i % 3 === 0) this.#runs.loadInto(keyspace);
    }
    return reply;
  }

  /** What digests and MEMORY USAGE see. */
  get content(): string {
    const seen: unknown[] = [];
    const note = (...facts: unknown[]) => void seen.push(facts.join());
    const visitor = { element: note, member: note, detail: note };
    for (const db of this.keyspace.databases) {
      for (const key of [...db.keys()]) {
        note(db.index, key, db.deadline(key), db.sizes.memoryOf(key), db.overdueFields(key));
        for (let cursor: ContentCursor | null = []; cursor !== null;) {
          cursor = visitContent(db.peek(key) ?? '', cursor, visitor);
        }
      }
    }
    return seen.join('\n');
  }

  get indexedTypes(): string[] {
    const values = [...this.db.keys()].map((key) => this.db.peek(key));
    return values.filter(isIndexedCollection).map(({ type }) => type);
  }
}

it.each(seeds)('large values give the same replies with any budget (seed %i)', async (seed) => {
  const pick = new Choice(seed);
  const plain = new Member(null);
  // With the second budget, values change their form as they grow and shrink.
  const onDisks = [new Member(0), new Member(16_000_000), new Member(0, commandCount / 3)];
  const others = randomCommands(seed, commandCount).filter(
    ([name = '']) => !/^select$/i.test(name),
  );
  const indexed = new Set<string>();
  for (let i = 0; i < commandCount; i++) {
    const args = pick.chance(0.7) ? largeValueCall(pick) : (others[i] ?? ['DBSIZE']);
    const expected = await plain.step(i, args);
    const content = i % 250 === 249 ? plain.content : null;
    for (const [number, member] of onDisks.entries()) {
      const isSame = (await member.step(i, args)) === expected;
      const call = `member ${number}, command ${i}: ${args.join(' ').slice(0, 100)}`;
      if (!isSame) throw new Error(`The reply differs: ${call}`);
      if (content === null) continue;
      if (member.content !== content) throw new Error(`The data differ: ${call}`);
      for (const type of member.indexedTypes) indexed.add(`${number} ${type}`);
    }
  }
  expect(indexed.size).toBe(3 * onDisks.length);
});
