import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { environmentOf, Publisher } from '@kiwi/redis-server';
import type { StreamListener } from '@kiwi/sharding';
import { encodeNotice, proxyNotice, turnedBackReply } from '../proxy/proxy-protocol.ts';
import { ForwardedCall } from './forwarded-call.ts';
import type { CallKind } from './forwarded-call.ts';
import { ShardChannel } from './shard-channel.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const ignore = () => undefined;
const waiting = (request: string) => encodeNotice(proxyNotice.waiting, request);

/**
 * A channel, and the member that it has opened a stream to last. Member n introduces itself at once
 * as proxy 7, with 100 n writes. It also confirms fences, unless `fenceReply` is null.
 */
function channelTo(isRemote: boolean, fenceReply: string | null = '+OK\r\n') {
  let member = 0;
  const fences: string[] = [];
  let listener: StreamListener | null = null;
  let written = '';
  const stream = {
    unsentBytes: 0,
    linkId: 1,
    probe: ignore,
    whenRead: ignore,
    pause: ignore,
    resume: ignore,
    requestEnd: ignore,
    end: ignore,
    abort: ignore,
    listen: (next: StreamListener) => {
      listener = next;
      written = '';
      member++;
    },
    write: (bytes: string | Buffer) => (written += bytes),
  };
  const network = {
    count: 2,
    requestTimeoutMs: 1_000,
    isNear: () => false,
    open: () => ({ stream, isRemote }),
  };
  const channel = new ShardChannel(
    1,
    network,
    {
      stateVersion: 0,
      stateFor: () => '',
      subscriptionsFor: () => [],
      needsProxy: () => false,
      publisher: new Publisher(() => '!label'),
      notice: ignore,
      progressed: ignore,
      proxyLost: ignore,
      gaveUp: ignore,
    },
    environmentOf(),
  );
  const received = () => written.replaceAll(/[*$]\d+\r\n/g, '').replaceAll('\r\n', ' ');
  const answer = (text: string): void => {
    if (text !== '') listener?.data(Buffer.from(text));
    const [, fence] = /@fence (.*) $/.exec(received()) ?? [];
    const isAsked = received().endsWith('@introduce ');
    if (!isAsked && (fence === undefined || fenceReply === null)) return;
    written = written.slice(0, written.lastIndexOf('*'));
    if (fence !== undefined) fences.push(fence);
    answer(isAsked ? `+${member} 1 7 ${100 * member}\r\n` : (fenceReply as string));
  };
  return {
    channel,
    fences,
    received,
    answer,
    send(kind: CallKind, request: string): ForwardedCall {
      const call = new ForwardedCall(kind, request);
      channel.send(call);
      answer('');
      return call;
    },
    close(isOrderly: boolean): void {
      listener?.closed(isOrderly);
      jest.advanceTimersByTime(300);
      answer('');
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

it('a write to a lost machine is repeated with the same ticket and the count before it', () => {
  const shard = channelTo(true);
  const call = shard.send('write', 'A');
  const [, sender] = shard.received().split(' ');
  shard.close(false);
  expect(shard.received()).toBe(`@ticket ${sender} 1 1 1 100 A`);
  shard.answer('$4\r\n:1\r\n\r\n');
  expect(call.reply).toBe(':1\r\n');
});

it.each([
  { isRemote: false, reply: turnedBackReply },
  { isRemote: true, reply: '$0\r\n\r\n' },
])('a write is turned back even if $reply arrives in pieces', ({ isRemote, reply }) => {
  const shard = channelTo(isRemote);
  const call = shard.send('write', 'A');
  call.onTurnedBack = jest.fn();
  for (const byte of reply) shard.answer(byte);
  expect(call.onTurnedBack).toHaveBeenCalledTimes(1);
  expect(call.reply).toBeNull();
});

it('a wait counts as withdrawn only if its shard has not served it first', async () => {
  const shard = channelTo(true);
  const served = shard.send('unrepeatable', 'A');
  const dropped = new ForwardedCall('read', 'B');
  const first = shard.channel.withdraw(served, '*-1\r\n');
  shard.answer('+element\r\n');
  shard.channel.send(dropped);
  shard.answer(waiting('B'));
  const second = shard.channel.withdraw(dropped, '*-1\r\n');
  const again = shard.channel.withdraw(dropped, '-UNBLOCKED\r\n');
  shard.close(true);
  expect(await Promise.all([first, second, again])).toEqual([false, true, false]);
  expect([served.reply, dropped.reply]).toEqual(['+element\r\n', '*-1\r\n']);
});

it('a wait that no proxy has received is withdrawn at once', async () => {
  const shard = channelTo(true);
  const call = new ForwardedCall('unrepeatable', 'A');
  call.waitBegan('A');
  shard.channel.send(call);
  expect(await shard.channel.withdraw(call, '*-1\r\n')).toBe(true);
  shard.answer('');
  expect(shard.received()).toBe('');
});

it('a call that no proxy has received is no wait yet, because its key may have elements', async () => {
  const shard = channelTo(true);
  const call = new ForwardedCall('unrepeatable', 'A');
  shard.channel.send(call);
  expect(await shard.channel.withdraw(call, '*-1\r\n')).toBe(false);
  shard.answer('');
  expect(shard.received()).toBe('A');
});

it.each([
  ['leaves', 'unrepeatable', true],
  ['is lost', 'read', false],
] as const)('a call goes on if its proxy %s before the wait begins', async (_, kind, isOrderly) => {
  const shard = channelTo(true);
  const call = shard.send(kind, 'A');
  shard.answer(encodeNotice(proxyNotice.accepted));
  const withdrawn = shard.channel.withdraw(call, '*-1\r\n');
  shard.close(isOrderly);
  expect([await withdrawn, shard.received()]).toEqual([false, 'A']);
});

it('a withdrawal ends when the waiting client is gone', async () => {
  const shard = channelTo(true);
  const withdrawn = shard.channel.withdraw(shard.send('unrepeatable', 'A'), '*-1\r\n');
  shard.channel.close();
  expect(await withdrawn).toBe(false);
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
  shard.send('write', 'introduces the proxy');
  shard.answer(':1\r\n');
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

it('the time for a retry counts from the first attempt, not from the loss of its member', () => {
  const shard = channelTo(true);
  const call = shard.send('write', 'A');
  jest.advanceTimersByTime(125_000);
  shard.close(false);
  expect(call.reply).toMatch(/^-INDETERMINATE/);
});

it('a write after a long pause has a recent count', () => {
  const shard = channelTo(true);
  shard.send('write', 'A');
  shard.answer('$4\r\n:1\r\n\r\n');
  jest.advanceTimersByTime(60_000);
  shard.channel.send(new ForwardedCall('write', 'B'));
  expect(shard.received()).toMatch(/A@introduce $/);
});

it('nothing follows a lost write before the fence of its proxy is in the log', () => {
  const shard = channelTo(false, null);
  shard.send('write', 'OLD');
  shard.close(false);
  shard.send('read', 'GET');
  expect(shard.received()).toBe('@fence 1 1 7 ');
});

it('a proxy that has given up a write is fenced even if it leaves in order', () => {
  const shard = channelTo(false);
  shard.send('write', 'OLD');
  shard.answer('-INDETERMINATE No majority\r\n');
  expect([shard.channel.lostWrites.isOutside(1), shard.channel.lostWrites.isOutside(2)]).toEqual([
    false,
    true,
  ]);
  shard.close(true);
  shard.send('write', 'NEW');
  expect([shard.fences, shard.received()]).toEqual([['1 1 7'], 'NEW']);
});

it('a proxy without a write in flight needs no fence', () => {
  const shard = channelTo(false);
  shard.send('write', 'A');
  shard.answer(':1\r\n');
  shard.send('read', 'B');
  shard.close(false);
  expect([shard.fences, shard.received()]).toEqual([[], 'B']);
});

it('while the fence fails, later calls are not executed, and each tries it again', () => {
  const shard = channelTo(false, '-INDETERMINATE No majority\r\n');
  shard.send('write', 'OLD');
  shard.close(false);
  const replies = ['A', 'B'].map((request) => shard.send('write', request).reply);
  expect(replies).toEqual(Array(2).fill(expect.stringMatching(/^-CLUSTERDOWN/)));
  expect([shard.fences, shard.received()]).toEqual([['1 1 7', '1 1 7'], '']);
});

it.each([true, false])('a wait goes on where it began (orderly: %s)', (isOrderly) => {
  const shard = channelTo(true);
  const call = Object.assign(shard.send('read', 'from now'), { dependsOnStart: true });
  for (let i = 0; i < 5; i++) {
    shard.answer('@1\r\nw\r\n@9\r\nbfrom 7-0\r\n');
    shard.close(isOrderly);
    expect([shard.received(), call.reply]).toEqual(['from 7-0', null]);
  }
});

it('a wait whose start is unknown ends with an error, once a member may have begun it', () => {
  const shard = channelTo(true);
  const call = Object.assign(shard.send('read', 'from now'), { dependsOnStart: true });
  shard.close(false);
  expect(call.reply).toBeNull();
  shard.answer('@1\r\nw\r\n');
  shard.close(false);
  expect(call.reply).toMatch(/^-CLUSTERDOWN .* position in the stream/);
});

it('a wait from the present position goes only to a member that has been heard', () => {
  const shard = channelTo(true);
  shard.channel.send(Object.assign(new ForwardedCall('read', 'A'), { dependsOnStart: true }));
  expect(shard.received()).toBe('');
  shard.close(false);
  shard.answer('@1\r\nw\r\n');
  expect(shard.received()).toBe('A');
});

it('a read that silences one member after another is given up', () => {
  const shard = channelTo(true);
  const calls = [shard.send('read', 'slow'), shard.send('read', 'next')];
  for (let i = 0; i < 3; i++) {
    expect(calls[0]?.reply).toBeNull();
    shard.answer('@1\r\nw\r\n');
    shard.close(false);
  }
  expect(calls[0]?.reply).toMatch(/^-CLUSTERDOWN/);
  expect(shard.received()).toBe('next');
});
