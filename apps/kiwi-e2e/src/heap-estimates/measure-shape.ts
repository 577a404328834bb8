import { setImmediate as nextTurn } from 'node:timers/promises';
import { GCProfiler } from 'node:v8';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { inMemory, Keyspace, visitContent } from '@kiwi/keyspace';
import type { ContentCursor } from '@kiwi/keyspace';
import { MemoryCheckpoint, MemoryRuns } from '@kiwi/keyspace/testing';
import { loadLua } from '@kiwi/scripting/node';
import { KiwiStateMachine, logFeatures, ScriptEngine } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';
import type { Shape } from './shapes.ts';

/** Bytes on the heap, beyond those of a member with one short key. */
interface Figures {
  readonly real: number;
  readonly estimate: number;
  /** The estimate by `memoryBytes`, which release 1.0 went by. */
  readonly former: number;
}

export interface Measurement {
  readonly written: Figures;
  /** The figures after a start from a checkpoint. */
  readonly loaded: Figures;
}

/** It is a multiple of two and three, so that a wait stays in one entry with its command. */
const commandsPerEntry = 198;
const budgetBytes = 256 * 1024 * 1024;

class Member {
  readonly keyspace = new Keyspace();
  readonly machine: KiwiStateMachine;

  constructor({ hasBudget }: Shape) {
    if (hasBudget === true) this.keyspace.diskSettings = { ...inMemory, memoryBytes: budgetBytes };
    const scripts = new ScriptEngine({ lua: loadLua, commands: () => commands });
    const commands: CommandTable = new CommandTable([...dataCommands, ...scripts.commands]);
    this.machine = new KiwiStateMachine({ keyspace: this.keyspace, commands, scripts });
    this.machine.features.enable(logFeatures.filter((feature) => feature !== 'sizeLimits'));
  }

  /** The commands go through the log, so their strings have the form that they have on a node. */
  write({ count, linesOf, add }: Shape): this {
    add?.(this.machine);
    this.keyspace.settle();
    const lines = Array.from({ length: count }, (_, i) => linesOf(i)).flat();
    for (let at = 0; at < lines.length; at += commandsPerEntry) {
      this.#apply(lines.slice(at, at + commandsPerEntry));
    }
    // The member may hold on to its last command.
    this.#apply(['SET short 1']);
    return this;
  }

  async restarted(shape: Shape): Promise<Member> {
    const member = new Member(shape);
    const checkpoint = shape.hasBudget === true ? new MemoryRuns() : new MemoryCheckpoint();
    if (checkpoint instanceof MemoryRuns) await checkpoint.save(this.keyspace);
    else checkpoint.write(this.keyspace.beginCut());
    checkpoint.loadInto(member.keyspace);
    member.machine.load(this.machine.appliedIndex, structuredClone(this.machine.save()));
    if (shape.hasBudget === true) for (const one of [this, member]) one.#readAll();
    return member;
  }

  get estimates(): Omit<Figures, 'real'> {
    const { scripts, users, watches, waiters, receipts, taken, uploads } = this.machine;
    let estimate = this.keyspace.heapBytes + receipts.heapBytes + taken.heapBytes;
    estimate += uploads.totalBytes + (scripts?.functions.infoBytes ?? 0);
    for (const one of [scripts?.store, scripts?.functions, users, watches, waiters])
      estimate += one?.memoryBytes ?? 0;
    let former = estimate;
    for (const db of this.keyspace.databases) {
      for (const key of db.keys()) {
        const value = db.sizes.heapMemoryOf(key) > 0 ? db.peek(key) : undefined;
        if (typeof value === 'object') former += value.memoryBytes - value.heapBytes;
      }
    }
    return { estimate, former };
  }

  /** Brings all values from the disk into the cache. */
  #readAll(): void {
    const ignore = () => undefined;
    for (const db of this.keyspace.allDatabases) {
      for (const key of [...db.keys()]) {
        const value = db.peek(key) ?? '';
        // Only a field that is asked for by name stays in the cache.
        const names: string[] = [];
        const visitor = {
          element: ignore,
          member: (name: string) => names.push(name),
          detail: ignore,
        };
        let cursor: ContentCursor | null = [];
        while (cursor !== null) cursor = visitContent(value, cursor, visitor);
        if (typeof value === 'object' && value.type === 'hash')
          for (const name of names) value.get(name);
      }
    }
  }

  #apply(lines: readonly string[]): void {
    const index = this.machine.appliedIndex + 1;
    const commands = lines.map((line) => ({ db: 0, args: line.split(' ') }));
    const origin = { node: 1, incarnation: 1, sequence: index };
    const data = batchEntry(commands, origin, 1_800_000_000_000, index);
    this.machine.apply([{ index, term: 1, kind: 'command', data }]);
  }
}

/** It waits for a new turn, in which no frame of the stack refers to a member. */
async function heapInUse({ hasBuffers }: Shape): Promise<number> {
  await nextTurn();
  // A reading after the collection may include a whole page that V8 has opened for allocation.
  const profiler = new GCProfiler();
  profiler.start();
  (gc as () => void)();
  const bytes = profiler.stop().statistics.at(-1)?.afterGC.heapStatistics.usedHeapSize ?? NaN;
  return bytes + (hasBuffers === true ? process.memoryUsage().arrayBuffers : 0);
}

/** The real figure is what dropping a member frees, so compiled code is no part of it. */
async function totalsOf(shape: Shape): Promise<Measurement> {
  const members: Member[] = [];
  const fill = async () => {
    const member = new Member(shape).write(shape);
    members.push(member, await member.restarted(shape));
    return members.map(({ estimates }) => estimates);
  };
  const figures: Figures[] = [];
  const estimates = await fill();
  let before = await heapInUse(shape);
  for (const one of estimates) {
    members.shift();
    const after = await heapInUse(shape);
    figures.push({ ...one, real: before - after });
    before = after;
  }
  return { written: figures[0] as Figures, loaded: figures[1] as Figures };
}

/** Measures each shape. The process needs the flags in `heap-estimates.slow.spec.ts`. */
export async function* measureShapes(
  shapes: readonly (readonly [string, Shape])[],
): AsyncGenerator<[string, Measurement]> {
  const nothing = { count: 0, linesOf: () => [] };
  // The first collections also free what the start of the process has left.
  await totalsOf(nothing);
  const onHeap = await totalsOf(nothing);
  const withBuffers = await totalsOf({ ...nothing, hasBuffers: true });
  const onDisk = await totalsOf({ ...nothing, hasBudget: true });
  for (const [name, shape] of shapes) {
    const empty =
      shape.hasBudget === true ? onDisk : shape.hasBuffers === true ? withBuffers : onHeap;
    const { written, loaded } = await totalsOf(shape);
    yield [name, { written: less(written, empty.written), loaded: less(loaded, empty.loaded) }];
  }
}

function less(a: Figures, b: Figures): Figures {
  return { real: a.real - b.real, estimate: a.estimate - b.estimate, former: a.former - b.former };
}
