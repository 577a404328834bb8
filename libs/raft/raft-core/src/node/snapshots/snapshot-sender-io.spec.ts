import { expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import type { CompleteSnapshotOptions } from './snapshot-options.ts';
import { SnapshotSenderIo } from './snapshot-sender-io.ts';

it.each([
  ['is reported', false, ['closed']],
  ['is no failure after the end of its transfer', true, []],
])('a read that fails %s', async (_, hasEnded, expected) => {
  const failures: string[] = [];
  const next = () => {
    if (hasEnded) sender.end('2', 1);
    return Promise.reject(new Error('closed'));
  };
  const store = { read: () => Promise.resolve({ next, close: () => undefined }) };
  let answered = (): void => undefined;
  const sender: SnapshotSenderIo = new SnapshotSenderIo({
    options: { store } as unknown as CompleteSnapshotOptions,
    clock: new ManualClock(),
    loaded: () => answered(),
    failed: ({ message }) => void failures.push(message),
  });
  await new Promise<void>((resolve) => {
    answered = resolve;
    sender.load({ type: 'loadSnapshot', peer: '2', transfer: 1, sequence: 0 });
  });
  expect(failures).toEqual(expected);
});
