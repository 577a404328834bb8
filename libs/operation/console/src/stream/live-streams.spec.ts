import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { realClock } from '@kiwi/kernel';
import { ClusterWatch } from './cluster-watch.ts';
import { LiveStreams } from './live-streams.ts';
import type { OwnRecord } from './own-record.ts';

const ignore = (): void => undefined;

/** The streams of a node that is not a member of a cluster yet. */
const streams = (): LiveStreams =>
  new LiveStreams(
    new ClusterWatch({
      nodeId: 1,
      own: {} as OwnRecord,
      peers: { ask: ignore, answer: ignore, onQuestion: ignore, onReport: ignore },
      cluster: () => ({ term: 0, leaderId: null, mode: 'cluster', members: [] }),
      wallClock: () => 1_000,
    }),
    realClock,
  );

/** Collects what the stream sends. */
function textsOf(stream: Readable): readonly string[] {
  const texts: string[] = [];
  stream.on('data', (chunk: Buffer) => texts.push(chunk.toString()));
  return texts;
}

test('a node without members also tells its state every second', async () => {
  const live = streams();
  const stream = live.open(() => true);
  const texts = textsOf(stream);
  while (texts.length < 2) await once(stream, 'data');
  live.tick();
  await once(stream, 'data');
  const state = expect.stringMatching(/^data: \{"atMs":1000,.+"members":\[\]/);
  expect(texts).toEqual([': kiwi\n\n', state, state]);
  live.stop();
});

test('a stream ends when its user may not watch any more', async () => {
  const live = streams();
  let mayStay = true;
  const stream = live.open(() => mayStay);
  const texts = textsOf(stream);
  while (texts.length < 2) await once(stream, 'data');
  mayStay = false;
  live.tick();
  await once(stream, 'end');
  expect(texts).toHaveLength(2);
});
