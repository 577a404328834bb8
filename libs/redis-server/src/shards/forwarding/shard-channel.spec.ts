import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { StreamListener } from '@kiwi/sharding';
import { ForwardedCall } from './forwarded-call.ts';
import type { CallKind } from './forwarded-call.ts';
import { ShardChannel } from './shard-channel.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const ignore = () => undefined;

/** A channel, and the member that it has opened a stream to last. */
function channelTo(isRemote: boolean) {
  let [listener, written]: [StreamListener | null, string] = [null, ''];
  const stream = {
    ...{
      unsentBytes: 0,
      pause: ignore,
      resume: ignore,
      requestEnd: ignore,
      end: ignore,
      abort: ignore,
    },
    listen: (next: StreamListener) => ([listener, written] = [next, '']),
    write: (bytes: string | Buffer) => (written += bytes),
  };
  const network = {
    requestTimeoutMs: 1_000,
    isNear: () => false,
    open: () => ({ stream, isRemote }),
  };
  const channel = new ShardChannel(1, network, {
    ...{ stateVersion: 0, stateFor: () => '', subscriptionsFor: () => [], needsGuest: () => false },
    ...{ notice: ignore, progressed: ignore, guestLost: ignore },
  });
  return {
    send(kind: CallKind, request: string): ForwardedCall {
      const call = new ForwardedCall(kind, request);
      channel.send(call);
      return call;
    },
    received: () => written.replaceAll(/[*$]\d+\r\n/g, '').replaceAll('\r\n', ' '),
    answer: (text: string) => listener?.data(Buffer.from(text)),
    close(isOrderly: boolean): void {
      listener?.closed(isOrderly);
      jest.advanceTimersByTime(300);
    },
  };
}

it('what a leaving member has not answered goes to the next one', () => {
  const shard = channelTo(false);
  const calls = [shard.send('write', 'A'), shard.send('unrepeatable', 'B')];
  shard.answer(':1\r\n');
  shard.close(true);
  expect(shard.received()).toBe('B');
  shard.answer(':2\r\n');
  expect(calls.map(({ reply }) => reply)).toEqual([':1\r\n', ':2\r\n']);
});

it('a write to a lost machine is repeated with the same ticket', () => {
  const shard = channelTo(true);
  const call = shard.send('write', 'A');
  const [, sender] = shard.received().split(' ');
  shard.close(false);
  expect(shard.received()).toBe(`@ticket ${sender} 1 1 1 A`);
  shard.answer('$4\r\n:1\r\n\r\n');
  expect(call.reply).toBe(':1\r\n');
});

it('a refused retry is no failure, because the first attempt may have run', () => {
  const shard = channelTo(true);
  const call = shard.send('write', 'A');
  shard.close(false);
  shard.answer('-CLUSTERDOWN not executed\r\n');
  expect(call.reply).toMatch(/^-INDETERMINATE/);
});

it('a write waits for earlier reads that may have to be repeated', () => {
  const shard = channelTo(true);
  shard.send('read', 'R');
  shard.send('write', 'W');
  expect(shard.received()).toBe('R');
  shard.answer('_\r\n');
  expect(shard.received()).toMatch(/^R@ticket .* W$/);
});

it('without a ticket, neither a write nor a read before it is repeated', () => {
  const shard = channelTo(false);
  const calls = [shard.send('read', 'A'), shard.send('write', 'B'), shard.send('read', 'C')];
  shard.close(false);
  expect(calls.map(({ reply }) => reply)).toEqual([
    expect.stringMatching(/^-CLUSTERDOWN/),
    expect.stringMatching(/^-INDETERMINATE/),
    null,
  ]);
  expect(shard.received()).toBe('C');
});

it('a write that no member accepts in time was not executed', () => {
  const shard = channelTo(true);
  const call = shard.send('write', 'A');
  for (let i = 0; i < 4; i++) shard.close(true);
  expect(call.reply).toBeNull();
  shard.close(true);
  expect(call.reply).toMatch(/^-CLUSTERDOWN/);
});
