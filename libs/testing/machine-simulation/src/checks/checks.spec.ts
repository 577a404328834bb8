import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { Call } from '../clients/call.ts';
import { lost, outcomeOf } from '../clients/outcome.ts';
import type { Outcome } from '../clients/outcome.ts';
import { checkExactlyOnce, checkMessages } from './exactly-once.ts';
import { checkLinearizable } from './linearizability.ts';
import type { Model } from './models.ts';
import { accountsModel, counterModel, listModel, registerModel } from './models.ts';

const got = (value: PlainReply): Outcome => ({ kind: 'reply', value });
const error = (line: string) => outcomeOf(new ErrorReply(line)) as Outcome;
const ok = got('OK');
const cut = lost('the connection was closed');
const refused = error('CLUSTERDOWN No leader was found in time; the command was not executed');
const noMajority = error('INDETERMINATE No majority confirmed the command in time');
const memberLost = error('INDETERMINATE A member of shard 1 was lost');
const replyLost = error('INDETERMINATE The command took effect, but this node was brought up');

type Line = [connection: string, sentMs: number, endedMs: number, command: string, Outcome];

function history(...lines: Line[]): Call[] {
  return lines.map(([connection, sentMs, endedMs, command, outcome], sequence) => {
    return { connection, sequence, sentMs, endedMs, command: command.split(' '), outcome };
  });
}

/** The same model without its shortcut, so that the search decides alone. */
function plain<State>({ initial, run, isWrite }: Model<State>): Model<State> {
  return { initial, run, isWrite };
}

describe('the outcome of a command', () => {
  it('is a refusal if its transaction was discarded', () => {
    const line = 'EXECABORT Transaction discarded because of previous errors.';
    expect(error(line)).toEqual({ kind: 'refused', reason: line });
  });

  it('is no reply that only the command itself could explain, unless it is expected', () => {
    const reply = new ErrorReply('NOSCRIPT No matching script.');
    expect(outcomeOf(reply)).toBeNull();
    expect(outcomeOf(new ErrorReply("ERR internal error in 'get'"), /^NOSCRIPT/)).toBeNull();
    expect(outcomeOf(reply, /^NOSCRIPT/)).toEqual(got(reply));
  });
});

describe.each([
  ['with', registerModel],
  ['without', plain(registerModel)],
])('the history of a register, %s the shortcut', (_, model) => {
  const good: Record<string, Line[]> = {
    'concurrent writes in either order': [
      ['a', 0, 5, 'SET k 1', ok],
      ['b', 1, 6, 'SET k 2', ok],
      ['c', 7, 8, 'GET k', got('1')],
    ],
    'an unknown write that never takes effect': [
      ['a', 0, 1, 'SET k 1', cut],
      ['b', 2, 3, 'GET k', got(null)],
    ],
    'a write without a majority that takes effect after a read of its connection': [
      ['a', 0, 1, 'SET k 1', noMajority],
      ['a', 2, 3, 'GET k', got(null)],
      ['a', 4, 5, 'GET k', got('1')],
    ],
    'an unknown compare-and-set on an unknown write': [
      ['a', 0, 1, 'SET k 1', cut],
      ['b', 0, 1, 'CAS k 2 1', cut],
      ['c', 2, 3, 'GET k', got('2')],
    ],
  };
  const bad: Record<string, Line[]> = {
    'a stale read': [
      ['a', 0, 1, 'SET k 1', ok],
      ['b', 1, 3, 'GET k', got(null)],
    ],
    'a read that goes back': [
      ['a', 0, 9, 'SET k 1', ok],
      ['b', 1, 2, 'GET k', got('1')],
      ['c', 3, 4, 'GET k', got(null)],
    ],
    'a refused write that took effect': [
      ['a', 0, 1, 'SET k 1', refused],
      ['b', 2, 3, 'GET k', got('1')],
    ],
    'a write that did not take effect, though its error says so': [
      ['a', 0, 1, 'SET k 1', replyLost],
      ['b', 2, 3, 'GET k', got(null)],
    ],
    'an unknown write that took effect twice': [
      ['a', 0, 1, 'SET k 1', cut],
      ['b', 2, 3, 'SET k 2 GET', got('1')],
      ['b', 4, 5, 'GET k', got('1')],
    ],
    'a pipeline out of order': [
      ['a', 0, 1, 'SET k 1', ok],
      ['a', 0, 1, 'SET k 2', ok],
      ['b', 2, 3, 'GET k', got('1')],
    ],
    'a read that sees a later write of its pipeline': [
      ['a', 0, 1, 'GET k', got('1')],
      ['a', 0, 1, 'SET k 1', ok],
    ],
    'an unknown write after a later write of its connection': [
      ['a', 0, 1, 'SET k 1', noMajority],
      ['a', 2, 3, 'SET k 2', ok],
      ['b', 4, 5, 'GET k', got('1')],
    ],
    'a forwarded write after a later read of its connection': [
      ['a', 0, 1, 'SET k 1', memberLost],
      ['a', 2, 3, 'GET k', got(null)],
      ['b', 4, 5, 'GET k', got('1')],
    ],
  };

  it.each(Object.entries(good))('may have %s', (_name, lines) => {
    expect(checkLinearizable(history(...lines), model)).toBe(true);
  });

  it.each(Object.entries(bad))('must not have %s', (_name, lines) => {
    expect(() => checkLinearizable(history(...lines), model)).toThrow(/^linearizability: /);
  });
});

describe('the search for an order', () => {
  it('shows the call that does not fit, and what it should have got', () => {
    const calls = history(['a', 0, 1, 'INCRBY k 2', got(2)], ['b', 2, 3, 'GET k', got('4')]);
    expect(() => checkLinearizable(calls, counterModel)).toThrow(
      /a: INCRBY k 2 -> 2\n.*\n.* b: GET k -> "4", but it would get "2"/,
    );
  });

  it('finds an element that two clients have popped', () => {
    const calls = history(
      ['a', 0, 1, 'RPUSH k x y', got(2)],
      ['b', 2, 5, 'LPOP k', got('x')],
      ['c', 2, 5, 'LPOP k', got('x')],
    );
    expect(() => checkLinearizable(calls, listModel)).toThrow(/but it would get "y"/);
  });

  it('finds a lost update', () => {
    const calls = history(
      ['a', 0, 5, 'TRANSFER x  -1 y  1', got(['OK', 'OK'])],
      ['b', 0, 5, 'TRANSFER x  -2 y  2', got(['OK', 'OK'])],
    );
    expect(() => checkLinearizable(calls, accountsModel)).toThrow(/but it would get null/);
  });

  it('says so when it gives up', () => {
    const writes = Array.from({ length: 12 }, (_, i): Line => [`c${i}`, 0, 1, `SET k ${i}`, ok]);
    const calls = history(...writes, ['a', 2, 3, 'GET k', got('none')]);
    expect(checkLinearizable(calls, registerModel, 100)).toBe(false);
  });

  it('accepts what a real list did, also if a sixth of the outcomes is unknown', () => {
    const random = new SeededRandom(1);
    for (let round = 0; round < 50; round++) {
      let state = listModel.initial;
      const lines = Array.from({ length: 40 }, (_, i): Line => {
        const command = random.pick([`RPUSH k ${i}`, `RPUSH k ${i}`, 'LPOP k', 'LLEN k']);
        const isUnknown = random.chance(1 / 6);
        const next = listModel.run(state, command.split(' '));
        if (!isUnknown || random.chance(0.5)) state = next.state;
        const outcome = isUnknown ? cut : got(next.reply);
        return [`c${i}`, i - random.between(0.1, 3), i + random.between(0.1, 3), command, outcome];
      });
      const calls = history(...lines, ['z', 50, 51, 'LRANGE k 0 -1', got(state)]);
      expect(checkLinearizable(calls, listModel)).toBe(true);
    }
  });
});

describe('the marks of writes', () => {
  const calls = history(
    ['a', 0, 1, 'RPUSH k unknown', cut],
    ['a', 0, 1, 'RPUSH k acknowledged', got(1)],
    ['b', 0, 1, 'RPUSH k refused', refused],
  );
  const writes = new Map(calls.map((call) => [call.command[2] as string, call]));

  it('may have an unknown write or not', () => {
    expect(() => checkExactlyOnce(writes, ['acknowledged'])).not.toThrow();
    expect(() => checkExactlyOnce(writes, ['unknown', 'acknowledged'])).not.toThrow();
  });

  it.each([
    ['unknown', /an acknowledged write is lost/],
    ['unknown unknown acknowledged', /a write took effect twice/],
    ['acknowledged refused', /a refused write took effect/],
    ['acknowledged unknown', /^order of a connection/],
    ['acknowledged other', /nobody wrote "other"/],
  ])('must not be: %s', (marks, message) => {
    expect(() => checkExactlyOnce(writes, marks.split(' '))).toThrow(message);
  });
});

describe('the check of messages', () => {
  const calls = history(...[1, 2, 3].map((n): Line => ['a', n, n, `PUBLISH c m${n}`, got(0)]));
  const published = new Map(calls.map((call) => [call.command[2] as string, call]));
  const check = (arrived: string) => () => checkMessages(published, arrived.split(' '));

  it('lets a message be lost', () => {
    expect(check('m1 m3')).not.toThrow();
  });

  it('finds a wrong order, a repetition and an invention', () => {
    expect(check('m2 m3 m1')).toThrow('in this order');
    expect(check('m1 m3 m1')).toThrow('twice');
    expect(check('m1 m4')).toThrow('nobody wrote');
  });
});
