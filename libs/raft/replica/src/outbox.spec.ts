import { getEventListeners } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import type { ReplicaError } from './errors.ts';
import { Outbox } from './outbox.ts';
import { decodeBatch } from './state/batch.ts';
import type { LoggedBatch } from './state/batch.ts';

function follower(hasLeader = true) {
  const clock = Object.assign(new ManualClock(), { atEndOfTurn: setImmediate });
  const sent: LoggedBatch[] = [];
  const outbox = new Outbox({
    session: 's',
    timeoutMs: 1000,
    clock,
    appliedIndex: () => 0,
    isLeader: () => false,
    send: (data) => hasLeader && sent.push(decodeBatch(data)) > 0,
    decodeResult: ([byte]) => byte,
  });
  const submit = (command = Uint8Array.of(0), signal?: AbortSignal) =>
    new Promise((resolve, reject) => outbox.add(command, null, { resolve, reject }, signal)).catch(
      ({ code }: ReplicaError) => code,
    );
  return { clock, sent, outbox, submit };
}

it('sends the commands of a turn as one batch, again after silence and to a new leader', async () => {
  const { clock, sent, outbox, submit } = follower();
  const results = Promise.all([submit(), submit()]);
  await nextTurn();
  await clock.advance(300);
  outbox.leaderChanged();
  await nextTurn();
  outbox.answered(1, [Uint8Array.of(7), Uint8Array.of(8)]);
  await clock.advance(5000);
  expect(sent.map(({ number }) => number)).toEqual([1, 1, 1]);
  expect(await results).toEqual([7, 8]);
});

it.each([
  [true, 'REPLICA_UNKNOWN_OUTCOME', 'REPLICA_UNKNOWN_OUTCOME'],
  [false, 'REPLICA_UNAVAILABLE', 'REPLICA_CLOSED'],
])('reports a failure only for what it never sent (leader: %s)', async (hasLeader, ...codes) => {
  const { clock, outbox, submit } = follower(hasLeader);
  const late = submit();
  await clock.advance(1100);
  const closed = submit();
  await nextTurn();
  outbox.close('closed');
  expect([await late, await closed]).toEqual(codes);
});

it('stops waiting for a batch that a snapshot includes', async () => {
  const { clock, sent, outbox, submit } = follower();
  const first = submit();
  await nextTurn();
  void submit();
  outbox.overtaken(1);
  await clock.advance(50);
  expect(await first).toBe('REPLICA_UNKNOWN_OUTCOME');
  expect(sent.at(-1)).toMatchObject({ number: 2, firstAwaited: 2 });
});

it('limits a command, and all that wait', async () => {
  const { outbox, submit } = follower(false);
  const tooLarge = new Uint8Array(2 ** 24 + 1);
  expect(await submit(tooLarge)).toBe('REPLICA_INVALID');
  const all = Array.from({ length: 8 }, () => submit(tooLarge.subarray(1)));
  outbox.close('closed');
  expect(await Promise.all(all.slice(6))).toEqual(['REPLICA_CLOSED', 'REPLICA_OVERLOADED']);
});

it('has one listener on a signal that many calls share, and none afterwards', async () => {
  const { outbox, submit } = follower();
  const { signal } = new AbortController();
  const bytes = Array.from({ length: 20 }, (_, i) => Uint8Array.of(i));
  const results = Promise.all(bytes.map((command) => submit(command, signal)));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  outbox.answered(1, bytes);
  await results;
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});
