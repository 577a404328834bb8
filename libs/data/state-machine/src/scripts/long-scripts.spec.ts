import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { encodeScriptEntry } from '../entry/control-entries.ts';
import type { ScriptOrder } from '../entry/control-entries.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { transactionFrames } from '../testing/transaction-frames.ts';
import { emptyState } from '../stored-state.ts';
import { ScriptEngine } from './script-engine.ts';

/** A state machine that applies entries of another node. */
class Follower {
  readonly keyspace = new Keyspace();
  readonly scripts = new ScriptEngine({
    lua: loadLua,
    commands: () => new CommandTable(dataCommands),
  });
  readonly machine = new KiwiStateMachine({
    keyspace: this.keyspace,
    commands: new CommandTable([...dataCommands, ...this.scripts.commands]),
    scripts: this.scripts,
  });
  readonly kills: string[] = [];
  #index = 0;
  #sequence = 0;

  constructor() {
    this.machine.onKill((script, outcome) => this.kills.push(`${script} ${outcome}`));
  }

  /** Applies one entry with these commands. Returns its index. */
  apply(...commands: string[][]): number {
    return this.#applyFrames(commands.map((args) => ({ db: 0, frame: encodeCommand(args) })));
  }

  transaction(...commands: string[][]): void {
    const frames = commands.map((args) => ({ db: 0, frame: encodeCommand(args) }));
    this.#applyFrames(transactionFrames(null, frames));
  }

  #applyFrames(frames: readonly { db: number; frame: Buffer }[]): number {
    const builder = new BatchBuilder();
    for (const { db, frame } of frames) builder.add(db, frame, 0, frame.length);
    const data = builder.build({ node: 1, incarnation: 1, sequence: ++this.#sequence }, 0);
    stampBatch(data, 1_767_225_600_000 + this.#index, 1);
    return this.#append(data);
  }

  /** Applies an entry of the leader that kills a script or lets it go on. */
  steer(order: ScriptOrder = 'continue'): void {
    this.#append(encodeScriptEntry(order, 0));
  }

  #append(data: Buffer): number {
    this.machine.apply([{ index: ++this.#index, term: 1, kind: 'command', data }]);
    return this.#index;
  }

  /** Lets everything go on to its end. Returns the number of pauses. */
  finish(): number {
    let pauses = 0;
    for (; this.machine.isPaused; pauses++) this.steer();
    return pauses;
  }

  get(key: string): unknown {
    return this.keyspace.databases[0]?.peek(key);
  }
}

const long = `for i = 1, 6000000 do end redis.call('SET', 'a', 'script')`;

describe('a long script', () => {
  it('pauses, and the commands after it wait for its end', () => {
    const node = new Follower();
    node.apply(['SET', 'a', 'before'], ['EVAL', long, '0'], ['APPEND', 'a', ' 1']);
    node.apply(['APPEND', 'a', ' 2']);
    expect(node.machine.isPaused).toBe(true);
    expect(node.get('a')).toBe('before');
    expect(node.finish()).toBeGreaterThan(1);
    expect(node.get('a')).toBe('script 1 2');
  });

  it('ends at a limit when nobody kills it, and keeps what it has written', () => {
    const node = new Follower();
    // Each call costs 4 million units, and takes less time than other work.
    const endless = `redis.call('SET', 'a', 1) local keys = {} for i = 1, 1000 do keys[i] = 'k' end
      while true do redis.call('PFCOUNT', unpack(keys)) end`;
    node.apply(['EVAL', endless, '0']);
    expect(node.finish()).toBeGreaterThan(200);
    expect(node.get('a')).toBe(1);
    expect(node.scripts.control.running).toBeNull();
  });

  it('is killed by its number unless it has written', () => {
    const node = new Follower();
    const reading = node.apply(['EVAL', 'while true do end', '0'], ['SET', 'a', '1']);
    expect(node.scripts.control.running?.number).toBe(reading);
    node.steer(reading + 1);
    expect(node.machine.isPaused).toBe(true);
    node.steer(reading);
    expect(node.machine.isPaused).toBe(false);
    expect(node.get('a')).toBe(1);

    const writing = node.apply(['EVAL', `redis.call('INCR', 'a') ${long}`, '0']);
    node.steer(writing);
    node.finish();
    expect(node.get('a')).toBe('script');
    node.steer(writing);
    expect(node.kills).toEqual([
      `${reading + 1} notRunning`,
      `${reading} killed`,
      `${writing} hasWritten`,
      `${writing} notRunning`,
    ]);
  });

  it('is stopped when memory is full, although it has written', () => {
    const node = new Follower();
    node.apply(['EVAL', `redis.call('SET', 'a', 1) while true do end`, '0'], ['INCR', 'a']);
    node.steer('stop');
    expect(node.machine.isPaused).toBe(false);
    expect(node.get('a')).toBe(2);
  });

  it('is one transaction for Redis replicas', () => {
    const node = new Follower();
    const { effects } = node.machine;
    effects.prolong('id', Infinity);
    let stream = '';
    effects.onBytes((bytes) => (stream += bytes.toString()));
    node.apply(['EVAL', `redis.call('SET', 'b', 1) ${long}`, '0'], ['SET', 'c', '1']);
    expect(node.finish()).toBeGreaterThan(1);
    const words = stream.split('\r\n').filter((word) => /^(?:MULTI|EXEC|[abc])$/.test(word));
    expect(words).toEqual(['MULTI', 'b', 'a', 'EXEC', 'c']);
  });

  it('is forgotten when a snapshot replaces the state', () => {
    const node = new Follower();
    node.apply(['EVAL', 'while true do end', '0'], ['SET', 'a', '1']);
    const reported: boolean[] = [];
    node.machine.onPause(() => reported.push(node.machine.isPaused));
    node.machine.load(10, { ...emptyState, origins: [{ node: 1, incarnation: 1, sequence: 1 }] });
    // Without the report, the node would go on answering -BUSY.
    expect([node.machine.isPaused, reported]).toEqual([false, [false]]);
    node.apply(['EVAL', `redis.call('SET', 'b', 1)`, '0']);
    expect([node.get('a'), node.get('b')]).toEqual([undefined, 1]);
  });
});

describe('short scripts', () => {
  const counting = (units: number): string[] => [
    'EVAL',
    `for i = 1, ${units} do end redis.call('INCR', 'a')`,
    '0',
  ];

  it('in one entry make it pause between them', () => {
    const node = new Follower();
    node.apply(...Array.from({ length: 4 }, () => counting(600_000)));
    expect(node.get('a')).toBe(2);
    node.steer();
    expect(node.get('a')).toBe(4);
  });

  it('in one transaction get as much work as Redis does in a second, from the second revision on', () => {
    const node = new Follower();
    node.transaction(counting(20_000_000));
    expect(node.get('a')).toBeUndefined();
    node.finish();
    node.machine.features.enable(logFeatures);
    node.transaction(counting(20_000_000));
    expect(node.get('a')).toBe(1);
  });

  it('in one transaction share one limit, because it does not pause', () => {
    const node = new Follower();
    node.transaction(...Array.from({ length: 9 }, () => counting(1_500_000)), ['SET', 'b', '1']);
    expect([node.get('a'), node.get('b')]).toEqual([6, 1]);
    node.finish();
    node.transaction(counting(1_500_000));
    expect(node.get('a')).toBe(7);
  });
});
