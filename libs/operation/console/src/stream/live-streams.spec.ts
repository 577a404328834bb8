import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { realClock } from '@kiwi/kernel';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { clusterUpdate } from './cluster-update.ts';
import { LiveStreams } from './live-streams.ts';
import { Reports } from './reports.ts';

/** The streams of a node that is not a member of a cluster yet. */
function streams(): LiveStreams {
  const reports = new Reports(new MemoryProcess(), () => 1_000);
  const cluster = { term: 0, leaderId: null, mode: 'cluster', members: [] } as const;
  const update = (seen: Map<string, number>) => clusterUpdate(cluster, reports, seen);
  return new LiveStreams({ reports, firstWaitMs: 0, update }, realClock);
}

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
  const state = expect.stringMatching(/^data: \{.+"members":\[\],"atMs":1000,/);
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
