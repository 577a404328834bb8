import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { encodeCommand, ReplyEncoder } from '@kiwi/resp-protocol';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { blockFrame, takeFrame, unblockFrame } from '../frames/all-frames.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';

const waitingNode = 1;
const writingNode = 2;

/** Clients wait at one node, which never shows that it is alive unless it sends a batch. */
class Log {
  readonly keyspace = new Keyspace();
  readonly machine: KiwiStateMachine;
  nowMs = 1_000;
  #index = 0;
  readonly #sequences = [0, 0, 0];
  #reply: ReplyEncoder | null = null;

  constructor(rules: Revision = revision.eighth) {
    const commands = new CommandTable(dataCommands);
    this.machine = new KiwiStateMachine({ keyspace: this.keyspace, commands });
    this.machine.features.enable(['reservations']);
    this.keyspace.revision = rules;
    // Only the node of a client gets a reply, so the test stands in for it.
    const { executor } = this.machine;
    const run = executor.runBlocking.bind(executor);
    executor.runBlocking = (command, args, db, _, isRetry, grants) =>
      run(command, args, db, this.#reply, isRetry, grants);
  }

  wait(id: number, command: string): void {
    this.apply(waitingNode, `${blockFrame.name} ${id}`, command);
  }

  write(...commands: string[]): void {
    this.apply(writingNode, ...commands);
  }

  /** Returns the texts in the reply. */
  take(id: number): string {
    const reply = new ReplyEncoder();
    this.#reply = reply;
    this.apply(waitingNode, `${takeFrame.name} ${id}`);
    this.#reply = null;
    const lines = [reply.take()].flat().join('').split('\r\n');
    return lines.filter((line) => /^[^*$]/.test(line)).join(' ');
  }

  /** Lets the keys expire. */
  later(): void {
    this.nowMs += 100;
    this.write();
  }

  has(key: string): boolean {
    return this.keyspace.databases[0]?.has(key) === true;
  }

  apply(node: number, ...commands: string[]): void {
    const builder = new BatchBuilder();
    for (const command of commands) {
      const frame = encodeCommand(command.split(' '));
      builder.add(0, frame, 0, frame.length);
    }
    const sequence = (this.#sequences[node] = (this.#sequences[node] ?? 0) + 1);
    const data = builder.build({ node, incarnation: 1, sequence }, 0);
    stampBatch(data, this.nowMs, 1);
    this.machine.apply([{ index: ++this.#index, term: 1, kind: 'command', data }]);
  }
}

describe('a reserved element whose key expires', () => {
  it.each([
    ['BLPOP k 0', 'RPUSH k a b', 'k a'],
    ['BRPOP other k 0', 'RPUSH k a b', 'k b'],
    ['BLMPOP 0 1 k LEFT COUNT 2', 'RPUSH k a b c', 'k a b'],
    ['BLMPOP 0 1 k RIGHT COUNT 2', 'RPUSH k a b c', 'k c b'],
    ['BRPOPLPUSH k to 0', 'RPUSH k a b', 'b'],
    ['BLMOVE k to LEFT LEFT 0', 'RPUSH k a b', 'a'],
    ['BLMOVEM k to RIGHT LEFT 0 EXACTLY 2 BULK', 'RPUSH k a b c', 'b c'],
    ['BZPOPMIN k 0', 'ZADD k 1.5 a 2 b', 'k a 1.5'],
    ['BZPOPMAX k 0', 'ZADD k 1 a inf b', 'k b inf'],
    ['BZMPOP 0 1 k MAX COUNT 2', 'ZADD k 1 a 2 b 3 c', 'k c 3 b 2'],
    ['BZMOVE k to MAX 0', 'ZADD k 1 a 2 b', 'b 2'],
    ['XREADGROUP GROUP g c BLOCK 0 STREAMS k >', 'XADD k 5-1 f v', 'k 5-1 f v'],
  ])('still reaches %s', (wait, push, reply) => {
    const log = new Log();
    if (wait.startsWith('X')) log.write('XGROUP CREATE k g $ MKSTREAM');
    log.wait(1, wait);
    log.write(push, 'PEXPIRE k 10');
    log.later();
    expect([log.has('k'), log.has('to'), log.keyspace.nextDeadline()]).toEqual([
      false,
      false,
      null,
    ]);
    expect(log.take(1)).toBe(reply);
    expect([log.has('k'), log.has('to')]).toEqual([false, wait.includes(' to ')]);
    expect(log.machine.waiters.memoryBytes).toBe(0);
  });

  it('goes to its own client, in whichever order they take', () => {
    const log = new Log();
    ['BLPOP k 0', 'BRPOP k 0', 'BLPOP k 0'].forEach((wait, i) => log.wait(i + 1, wait));
    log.write('RPUSH k a b c d', 'PEXPIRE k 10');
    log.later();
    expect([3, 1, 2].map((id) => log.take(id))).toEqual(['k b', 'k a', 'k d']);
  });

  it.each(['LPOP k', 'DEL k', 'FLUSHALL', 'RENAME k l'])('does not return after %s', (removal) => {
    const log = new Log();
    log.wait(1, 'BLPOP k 0');
    log.write('RPUSH k a', 'PEXPIRE k 10', removal);
    log.later();
    expect(log.take(1)).toBe('');
  });

  it('does not come twice if its key has got a later deadline', () => {
    const log = new Log();
    log.wait(1, 'BLPOP k 0');
    log.write('RPUSH k a', 'PEXPIRE k 10', 'PERSIST k');
    log.later();
    expect([log.take(1), log.has('k')]).toEqual(['k a', false]);
  });

  it('leaves a new key with that name to the next client', () => {
    const log = new Log();
    log.wait(1, 'BLPOP k 0');
    log.wait(2, 'BLPOP k 0');
    log.write('RPUSH k a', 'PEXPIRE k 10');
    log.later();
    log.write('RPUSH k b', 'PEXPIRE k 10');
    expect(log.take(1)).toBe('k a');
    log.later();
    expect(log.take(2)).toBe('k b');
  });

  it('is not moved for a client whose node stays silent', () => {
    const log = new Log();
    log.wait(1, 'BLMOVE k to LEFT LEFT 0');
    log.write('RPUSH k a', 'PEXPIRE k 10');
    log.later();
    log.apply(waitingNode, `${unblockFrame.name} 1`);
    expect([log.has('k'), log.has('to'), log.machine.waiters.memoryBytes]).toEqual([
      false,
      false,
      0,
    ]);
  });

  it('is part of a checkpoint', () => {
    const log = new Log();
    log.wait(1, 'BLPOP k 0');
    log.write('RPUSH k a', 'PEXPIRE k 10');
    log.later();
    log.machine.waiters.replaceWith(structuredClone(log.machine.waiters.list()));
    expect(log.take(1)).toBe('k a');
  });

  it('is lost in the entries of earlier releases', () => {
    const log = new Log(revision.seventh);
    log.wait(1, 'BLPOP k 0');
    log.write('RPUSH k a', 'PEXPIRE k 10');
    log.later();
    expect(log.take(1)).toBe('');
  });
});
