import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';

const start = 1_767_225_600_000;

/** A member with one pending entry, which was delivered at the start. */
class Member {
  readonly machine: KiwiStateMachine;
  #index = 0;

  constructor(rules: Revision) {
    const keyspace = new Keyspace();
    this.machine = new KiwiStateMachine({
      keyspace,
      commands: new CommandTable(dataCommands),
    });
    keyspace.revision = rules;
    this.at(0, 'XADD s 1 f v', 'XGROUP CREATE s g 0', 'XREADGROUP GROUP g first STREAMS s >');
  }

  /** Applies an entry. Returns the consumers that still wait. */
  at(afterMs: number, ...lines: string[]): string[] {
    const batch = new BatchBuilder();
    for (const frame of lines.map((line) => encodeCommand(line.split(' ')))) {
      batch.add(0, frame, 0, frame.length);
    }
    const index = ++this.#index;
    const data = batch.build({ node: 1, incarnation: 1, sequence: index }, 0);
    stampBatch(data, start + afterMs, index);
    this.machine.apply([{ index, term: 1, kind: 'command', data }]);
    return this.machine.waiters.list().map(({ args }) => args[3] as string);
  }
}

const waits = (id: number, consumer: string, minIdleMs: number) => [
  `KIWI.BLOCK ${id}`,
  `XREADGROUP GROUP g ${consumer} BLOCK 0 CLAIM ${minIdleMs} STREAMS s >`,
];

const cases = [revision.second, revision.ninth].flatMap((rules) =>
  [false, true].map((isRestored) => [rules, isRestored] as const),
);

describe.each(cases)('a waiting CLAIM (revision %d, restored: %s)', (rules, isRestored) => {
  function waiting(): Member {
    const member = new Member(rules);
    member.at(10, ...waits(1, 'slow', 5000), ...waits(2, 'a', 100), ...waits(3, 'b', 100));
    if (isRestored) member.machine.waiters.replaceWith(member.machine.waiters.list());
    return member;
  }

  it('is served by the first entry at which the idle time is reached, in its turn', () => {
    const member = waiting();
    expect(member.at(99)).toEqual(['slow', 'a', 'b']);
    expect(member.machine.waiters.timed.nextMs).toBe(start + 100);
    expect(member.at(100)).toEqual(['slow', 'b']);
    expect(member.at(199)).toEqual(['slow', 'b']);
    expect(member.at(200)).toEqual(['slow']);
    expect(member.at(201)).toEqual(['slow']);
    expect(member.machine.waiters.timed.nextMs).toBe(start + 5200);
  });

  it('is served at once by XNACK', () => {
    expect(waiting().at(20, 'XNACK s g FAIL IDS 1 1')).toEqual(['a', 'b']);
    expect(waiting().at(20, 'XNACK s g FAIL IDS 1 1', 'XACK s g 1')).toEqual(['a', 'b']);
  });

  it('follows a change of the delivery time', () => {
    const member = waiting();
    expect(member.at(20, 'XCLAIM s g first 0 1 IDLE 90')).toHaveLength(3);
    expect(member.at(30)).toEqual(['slow', 'b']);
  });

  it.each(['XACK s g 1', 'XDEL s 1'])('stops asking for entries after %s', (line) => {
    const member = waiting();
    member.at(20, line);
    // It spares each XACK a search of the pending entries, and asks for one entry in vain instead.
    if (rules >= revision.ninth) member.at(100);
    expect(member.machine.waiters.timed.nextMs).toBe(Infinity);
    expect(member.at(9000)).toHaveLength(3);
  });
});
