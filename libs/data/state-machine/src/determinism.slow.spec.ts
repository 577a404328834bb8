import { describe, expect, it } from '@jest/globals';
import { checkArity, CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { drawPage, drawRest, MemoryCheckpoint, snapshotOf } from '@kiwi/keyspace/testing';
import type { Entry } from '@kiwi/raft-core';
import { randomGroupCommands } from '@kiwi/redis-oracle';
import { encodeCommand, ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { EntryRandom } from './entry-random.ts';
import { BatchBuilder } from './entry/batch-builder.ts';
import { stampBatch } from './entry/batch-header.ts';
import {
  encodeClockEntry,
  encodeFeaturesEntry,
  encodeScriptEntry,
} from './entry/control-entries.ts';
import { KiwiStateMachine } from './kiwi-state-machine.ts';
import { ScriptEngine } from './scripts/script-engine.ts';
import { blockFrame, effectsFrame, fullFrame } from './frames/all-frames.ts';
import { batchEntry } from './testing/random-commands.ts';
import { randomScript } from './testing/random-scripts.ts';

// The same entries give the same state on every node: on one that only applies them, on one that
// answers reads in between, and on one that installs a snapshot of another halfway and continues
// from there.

const table = new CommandTable(dataCommands);
const batchCount = 480;
const scriptsPerEntry = 1;
const firstMs = 1_767_225_600_000;
/** This seed has the newest revision, and feeds. */
const seedWithFeeds = 5;

interface Call {
  readonly command: DataCommand;
  readonly args: readonly string[];
  readonly db: number;
}

/** Calls of all data commands, as a session would accept them. */
function* randomCalls(seed: number): Generator<Call> {
  let db = 0;
  for (let part = 0; ; part++) {
    for (const args of [...randomGroupCommands(seed * 1000 + part, 40), ...fieldDeadlines(part)]) {
      const command = table.resolve(args) as DataCommand | undefined;
      if (args[0]?.toLowerCase() === 'select') db = Number(args[1]);
      else if (command !== undefined && checkArity(command, args.length)) {
        yield { command, args, db };
      }
    }
  }
}

/** Commands that redis-server 7.0 does not have, so the grammars do not generate them. */
function fieldDeadlines(i: number): string[][] {
  const fields = ['FIELDS', '3', 'f', 'g', 'h'];
  return [
    ['HPEXPIRE', 'hash:1', String(300 * (i % 9)), ...fields],
    ['HPERSIST', 'hash:2', ...fields],
    ['HSETEX', 'a', 'PX', '900', 'FIELDS', '2', 'f', 'v', 'g', String(i)],
    ['SET', 'b', 'soon gone', 'PX', String(100 + i)],
  ];
}

function isWrite({ command }: Call): boolean {
  return command.flags.includes('write');
}

/**
 * Collections that still exist at the end, whatever the random commands do, and that lose random
 * elements.
 */
function chosenFrom(index: number): Call[] {
  const members = Array.from({ length: 40 }, (_, i) => `${index}:${i}`);
  const filling = [
    ['SADD', 'chosen:set', ...members],
    ['HSET', 'chosen:hash', ...members.flatMap((member) => [member, 'v'])],
    ['ZADD', 'chosen:sorted-set', ...members.flatMap((member, i) => [String(i), member])],
  ];
  const calls = [...(index % 40 === 0 ? filling : []), ['SPOP', 'chosen:set', '2']];
  return calls.flatMap((args) => {
    const command = table.find(args[0] as string) as DataCommand | undefined;
    return command === undefined ? [] : [{ command, args, db: 0 }];
  });
}

/** Commands with random replies. Their choices depend on everything that happened before. */
const choosing = ['spop', 'srandmember', 'zrandmember', 'hrandfield', 'randomkey'];

class Member {
  readonly keyspace = new Keyspace();
  readonly faults: string[] = [];
  readonly scripts = new ScriptEngine({ lua: loadLua, commands: () => table });
  readonly machine = new KiwiStateMachine({
    keyspace: this.keyspace,
    commands: new CommandTable([...dataCommands, ...this.scripts.commands]),
    scripts: this.scripts,
    expiredPerEntryMax: 3,
    onFault: ({ name }, error) => this.faults.push(`${name}: ${String(error)}`),
  });

  /** What Redis replicas would receive, from an offset of the stream on. */
  readonly effects: Buffer[] = [];

  constructor() {
    this.machine.effects.onBytes((bytes) => this.effects.push(bytes));
  }

  /** Everything that later entries depend on. */
  digest(): string {
    const { origins, waiters, appliedIndex } = this.machine;
    const deadline = this.keyspace.nextDeadline();
    const parts = [
      ...[appliedIndex, deadline, origins.list(), waiters.list(), this.scripts.list()],
      this.machine.effects.stored(),
      this.keyspace.feeds.stored(),
    ];
    return JSON.stringify(parts).concat(snapshotOf(this.keyspace));
  }

  /** Answers reads with its own random numbers and its own clock, which is ahead. */
  read(calls: readonly Call[], aheadMs: number): void {
    const { executor } = this.machine;
    executor.beginReads(this.keyspace.clock.appliedMs + aheadMs, aheadMs);
    for (const { command, args, db } of calls) {
      executor.runFor(command, args, db, new ReplyEncoder(), false);
    }
  }

  /** The replies of the commands that choose at random, in an entry with this seed. */
  choices(seed: number): string {
    const { executor } = this.machine;
    const reply = new ReplyEncoder();
    executor.beginEntry(firstMs, seed);
    for (const name of choosing) {
      const command = table.find(name) as DataCommand | undefined;
      if (command === undefined) continue;
      for (const key of ['chosen:set', 'chosen:hash', 'chosen:sorted-set', 'a']) {
        executor.runFor(command, name === 'randomkey' ? [name] : [name, key], 0, reply, true);
      }
    }
    return [reply.take()].flat().join('');
  }
}

/**
 * Batches of three nodes, including commands that wait. Clocks and seeds come from changing
 * leaders, and one clock is ahead at times.
 */
function* entries(seed: number): Generator<Entry> {
  const calls = randomCalls(seed);
  const random = new EntryRandom();
  random.reseed(seed);
  const sequences = [0, 0, 0];
  let timestampMs = firstMs;
  for (let index = 1; index <= batchCount; index++) {
    if (index % 60 === 59) {
      timestampMs -= 2_000;
      yield { index, term: 1, kind: 'command', data: encodeClockEntry(timestampMs) };
      continue;
    }
    const builder = new BatchBuilder();
    const add = (db: number, frame: Buffer) => builder.add(db, frame, 0, frame.length);
    for (let left = 1 + (index % 6); left > 0; left--) {
      let call = next(calls);
      while (!isWrite(call)) call = next(calls);
      if (call.command.flags.includes('blocking'))
        add(call.db, blockFrame.of({ id: index * 10 + left, pop: null }).frame);
      add(call.db, encodeCommand([...call.args]));
    }
    for (const { args, db } of chosenFrom(index)) add(db, encodeCommand([...args]));
    for (let i = 0; i < scriptsPerEntry; i++) {
      if (index % 8 === 0) add(0, fullFrame.of({}).frame);
      const script = randomScript(() => random.next());
      const isLimited = index % 3 === 0 && /^(?:EVAL|FCALL)$/.test(script[0] as string);
      const caller = isLimited ? ['ACL', 'RUNAS', 'limited'] : [];
      add(0, encodeCommand([...caller, ...script]));
    }
    if (index % 10 === 5) add(0, encodeCommand(['ACL', 'SETUSER', 'limited', ...rulesAt(index)]));
    if (index % 100 === 99) add(0, encodeCommand(['ACL', 'DELUSER', 'limited']));
    // The stream ends after a while, and another one begins.
    if (index % 150 === 7 || index % 150 === 47)
      add(0, effectsFrame.of({ id: `stream ${index}`, durationMs: 8_000 }).frame);
    const node = 1 + (index % sequences.length);
    const sequence = (sequences[node - 1] = (sequences[node - 1] ?? 0) + 1);
    const data = builder.build({ node, incarnation: 1, sequence }, 0);
    timestampMs += (index * 37) % 211;
    stampBatch(data, timestampMs, Math.imul(index, 0x9e3779b1) >>> 0);
    yield { index, term: 1, kind: 'command', data };
  }
}

/**
 * The log, while `leader` applies each entry. Batches also arrive while a script has paused, and
 * some scripts are killed.
 */
function* logOf(seed: number, leader: Member): Generator<Entry> {
  let index = 0;
  function* orders(count: number): Generator<Entry> {
    for (let i = 0; i < count && leader.machine.isPaused; i++) {
      const { running } = leader.scripts.control;
      const order = running !== null && index % 5 === 0 ? running.number : 'continue';
      yield { index: ++index, term: 1, kind: 'command', data: encodeScriptEntry(order, firstMs) };
    }
  }
  for (const data of seed === seedWithFeeds ? feedEntries() : [])
    yield { index: ++index, term: 1, kind: 'command', data };
  for (const entry of entries(seed)) {
    yield { ...entry, index: ++index };
    yield* orders(1 + (index % 8));
  }
  yield* orders(Infinity);
}

function feedEntries(): Buffer[] {
  const creations = [
    { db: 0, args: ['FEED', 'CREATE', 'all'] },
    { db: 0, args: ['FEED', 'CREATE', 'tiny', 'MAXBYTES', '9kb', 'MAXAGE', '1'] },
    { db: 1, args: ['FEED', 'CREATE', 'other', 'VALUES', '20'] },
  ];
  const origin = { node: 4, incarnation: 1, sequence: 1 };
  return [encodeFeaturesEntry(logFeatures, firstMs), batchEntry(creations, origin, firstMs, 0)];
}

/** Rules that allow more or less to the scripts of this user. */
function rulesAt(index: number): readonly string[] {
  const more = index % 20 === 5 ? ['+@all', '~*', '-del'] : ['-@write', '+set', 'resetkeys', '~a*'];
  return ['on', `#${String(index % 7).repeat(64)}`, ...more];
}

function next(calls: Generator<Call>): Call {
  return calls.next().value as Call;
}

describe('three state machines with the same entries', () => {
  it.each([1, 2, 3, 4, seedWithFeeds])('are the same at every step (seed %i)', (seed) => {
    const applies = new Member();
    const answers = new Member();
    const reads = randomCalls(seed + 500);
    const log: Entry[] = [];
    const source = logOf(seed, applies);
    const applyNext = (): Entry | null => {
      const next = source.next();
      if (next.done === true) return null;
      log.push(next.value);
      applies.machine.apply([next.value]);
      return next.value;
    };
    // No checkpoint begins in the middle of a script.
    while (log.length < batchCount / 2 || applies.machine.isPaused) applyNext();
    const middle = log.length;

    const checkpoint = new MemoryCheckpoint();
    const cut = applies.keyspace.beginCut();
    const { appliedIndex } = applies.machine;
    const state = applies.machine.save();
    const effectsBefore = applies.effects.length;
    const workBefore = applies.scripts.work.logged;
    // The pages are read while the entries after the snapshot are applied.
    const drawn: [string, Uint8Array][] = [];
    for (let entry = applyNext(); entry !== null; entry = applyNext()) {
      const page = entry.index % 3 === 0 ? drawPage(cut) : null;
      if (page !== null) drawn.push(page);
    }
    checkpoint.commit(cut, [...drawn, ...drawRest(cut)]);

    const restored = new Member();
    checkpoint.loadInto(restored.keyspace);
    restored.machine.load(appliedIndex, state);
    for (const entry of log) {
      answers.read(
        Array.from({ length: 5 }, () => next(reads)).filter((call) => !isWrite(call)),
        entry.index,
      );
      answers.machine.apply([entry]);
      if (entry.index === middle) expect(restored.digest() === answers.digest()).toBe(true);
      if (entry.index > middle) restored.machine.apply([entry]);
      if (entry.index > middle && entry.index % 100 === 0) {
        expect(restored.digest() === answers.digest()).toBe(true);
      }
    }

    expect(answers.machine.users.list()).toEqual(applies.machine.users.list());
    expect(restored.machine.users.list()).toEqual(applies.machine.users.list());
    expect(applies.machine.isPaused).toBe(false);
    const records = applies.keyspace.feeds.find('all')?.stream.length ?? 0;
    expect(records > batchCount).toBe(seed === seedWithFeeds);
    const digest = applies.digest();
    expect(answers.digest() === digest).toBe(true);
    expect(restored.digest() === digest).toBe(true);
    const stream = Buffer.concat(applies.effects);
    expect(stream.length).toBeGreaterThan(100_000);
    expect(Buffer.concat(answers.effects).equals(stream)).toBe(true);
    const rest = Buffer.concat(applies.effects.slice(effectsBefore));
    expect(rest.length).toBeGreaterThan(10_000);
    expect(Buffer.concat(restored.effects).equals(rest)).toBe(true);
    const work = applies.scripts.work.logged;
    expect(work).toBeGreaterThan(0);
    expect(answers.scripts.work.logged).toBe(work);
    expect(restored.scripts.work.logged).toBe(work - workBefore);
    const choices = applies.choices(seed);
    expect(choices).toMatch(/\$[1-9]/);
    expect(answers.choices(seed)).toBe(choices);
    expect(restored.choices(seed)).toBe(choices);
    expect(applies.digest() === restored.digest()).toBe(true);
    expect([applies, answers, restored].flatMap(({ faults }) => faults)).toEqual([]);
  });
});
