import { expect, it } from '@jest/globals';
import { OlderRelease } from './processes.ts';
import { MemoryProcess } from './testing/index.ts';
import { noWords, numbers, oneNumber, oneText, topic } from './topics.ts';

const doubles = topic('doubles', numbers, oneNumber);
const whoAsks = topic('whoAsks', noWords, oneText);
const client = { id: 7, address: 'h:1' };

function twoProcesses() {
  const all: MemoryProcess[] = [];
  const caller = new MemoryProcess({ machine: 1, shard: 0 }, all);
  const receiver = new MemoryProcess({ machine: 2, shard: 0 }, all);
  receiver.serve(doubles, ({ args }) => args.map((one) => 2 * one));
  return { caller, receiver };
}

it('each topic reaches its own handler', async () => {
  const { caller, receiver } = twoProcesses();
  receiver.serve(whoAsks, (request) => [request.client.address]);
  expect(await caller.call(receiver.self, doubles, { client, args: [1, 4] })).toEqual([2, 8]);
  expect(await caller.call(receiver.self, whoAsks, { client, args: null })).toEqual(['h:1']);
});

it('a topic travels as release 1.4 sends and answers it', async () => {
  const sent = { topic: 'doubles', words: ['1', '4'], clientId: 7, clientAddress: 'h:1' };
  expect(doubles.encodeRequest({ client, args: [1, 4] })).toEqual(sent);
  const { receiver } = twoProcesses();
  expect(await receiver.handlers.answer('ask', sent)).toEqual({ rows: [['2'], ['8']] });
});

it('an unknown topic fails like an unknown call', async () => {
  const { caller, receiver } = twoProcesses();
  const asked = caller.call(receiver.self, whoAsks, { client, args: null });
  await expect(asked).rejects.toThrow(OlderRelease);
});

it('a malformed request reaches no handler', async () => {
  const { receiver } = twoProcesses();
  const asked = receiver.handlers.answer('ask', { topic: 'doubles', words: [1] });
  await expect(asked).rejects.toThrow('ask: request.words[0] must be a string');
});
