import { expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { onceArguments } from './once-frame.ts';
import type { OnceRequest } from './once-frame.ts';
import type { Ticket } from './receipts.ts';

function member() {
  const { executor, receipts, once } = new KiwiStateMachine({
    keyspace: new Keyspace(),
    commands: new CommandTable(dataCommands),
  });
  const increment = (ticket: Partial<Ticket>, request: Partial<OnceRequest> = {}): string => {
    const reply = new ReplyEncoder();
    const args = onceArguments({
      ticket: { sender: 'a', sequence: 1, firstAwaited: 1, isRetry: false, ...ticket },
      serialSeen: receipts.serial,
      protocol: 2,
      calls: [['INCR', 'n']],
      transaction: null,
      ...request,
    });
    executor.runFor(once, args, 0, reply, true);
    return String(reply.take())
      .replace(/^\$\d+/, '')
      .trim();
  };
  return { executor, receipts, increment };
}

it('each ticket runs once, and a retry gets the first reply', () => {
  const { increment } = member();
  expect([1, 2, 1, 2, 3].map((sequence) => increment({ sequence }))).toEqual([
    ':1',
    ':2',
    ':1',
    ':2',
    ':3',
  ]);
  expect(increment({ sender: 'b' })).toBe(':4');
});

it('a transaction whose watch was lost keeps its first reply, or fails if it never ran', () => {
  const { increment } = member();
  const watchedBy = (watcher: number | null) => ({
    transaction: { node: 1, incarnation: 1, watcher },
  });
  expect([increment({}, watchedBy(null)), increment({}, watchedBy(7))]).toEqual([
    '*1\r\n:1',
    '*1\r\n:1',
  ]);
  expect(increment({ sequence: 2 }, watchedBy(7))).toBe('*-1');
});

it('a member that comes from a checkpoint skips the same writes, without their replies', () => {
  const first = member();
  const second = member();
  first.increment({});
  second.receipts.replaceWith(JSON.parse(JSON.stringify(first.receipts.stored())));
  expect(second.increment({})).toMatch(/^-INDETERMINATE/);
  for (const { increment } of [first, second]) increment({ sequence: 2 });
  expect(second.receipts.stored()).toEqual(first.receipts.stored());
});

it('an attempt that arrives after its receipt was dropped does not run', () => {
  const { executor, receipts, increment } = member();
  increment({ isRetry: true });
  executor.beginEntry(3_600_000, 0);
  increment({ sender: 'b' });
  expect(receipts.stored()?.senders.map(([sender]) => sender)).toEqual(['b']);
  expect(increment({}, { serialSeen: 0 })).toMatch(/^-INDETERMINATE/);
  expect(increment({ sequence: 2 })).toBe(':3');
});
