import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { createClient } from 'redis';

const documents = 3000;
const vectorOf = (i: number) => Buffer.from(Float32Array.of(i, i % 7, 1).buffer);
const fieldsOf = (i: number) => ({
  kind: i % 2 === 0 ? 'even' : 'odd',
  text: `number ${i} of the running count ${'word '.repeat(i % 50)}`,
  vector: vectorOf(i),
});

function connect({ port }: KiwiProcess, protocol: 2 | 3) {
  return createClient({ RESP: protocol, socket: { host: '127.0.0.1', port } }).connect();
}

describe('search on three nodes with data on disk', () => {
  let cluster: KiwiCluster;

  beforeAll(async () => {
    const flags = ['--storage-memory-bytes=1048576', '--checkpoint-log-bytes=65536'];
    cluster = await KiwiCluster.start(3, flags);
  });
  afterAll(() => cluster.destroy());

  it('shows each write on a follower at once, and gives equal bytes after a kill', async () => {
    const leader = await cluster.leader();
    const follower = (await cluster.followers())[0] as KiwiProcess;
    const [writer, reader] = await Promise.all([connect(leader, 2), connect(follower, 3)]);
    const write = (i: number) => writer.hSet(`doc:${i}`, fieldsOf(i));
    await Promise.all(Array.from({ length: documents }, (_, i) => write(i)));
    const vector = { ALGORITHM: 'FLAT', TYPE: 'FLOAT32', DIM: 3, DISTANCE_METRIC: 'L2' } as const;
    await reader.ft.create(
      'docs',
      { kind: 'TAG', text: 'TEXT', vector: { type: 'VECTOR', ...vector } },
      { PREFIX: 'doc:' },
    );
    for (let i = documents; i < documents + 20; i++) {
      await write(i);
      const found = await reader.ft.search('docs', '*=>[KNN 1 @vector $near]', {
        PARAMS: { near: vectorOf(i) },
        RETURN: 'kind',
      });
      expect(found).toMatchObject({
        documents: [{ id: `doc:${i}`, value: { kind: fieldsOf(i).kind } }],
      });
    }
    expect(await writer.ft.info('docs')).toMatchObject({ num_docs: documents + 20, indexing: 0 });
    expect(await reader.ft.info('docs')).toMatchObject({ num_docs: documents + 20, indexing: 0 });

    reader.destroy();
    await follower.kill();
    await Promise.all(Array.from({ length: 1000 }, (_, i) => writer.del(`doc:${i}`)));
    writer.destroy();
    await follower.start();
    // A node that is ready has its indexes, so it needs no wait.
    expect(await ask(follower, 'FT.INFO', 'docs', 'NOWAIT')).toContain(documents + 20 - 1000);
    const query = ['FT.SEARCH', 'docs', 'run word @kind:{odd}', 'WITHSCORES'];
    const [first, ...others] = await Promise.all(
      cluster.nodes.map((node) => withClient(node, (client) => client.raw(query))),
    );
    expect(String(first)).toMatch(/^\*31\r\n:1010\r\n/);
    expect(others).toEqual([first, first]);
  });
});
