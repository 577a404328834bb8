import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { foundCluster, MemoryNetwork, RaftNode } from '@kiwi/raft-core';
import { LevelLogStorage, SegmentLogStorage } from './index.ts';

it.each([LevelLogStorage, SegmentLogStorage])(
  'A RaftNode refuses the directory of another one with %p',
  async (Storage) => {
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-claim-'));
    const run = async (id: string) => {
      const node = new RaftNode({
        id,
        storage: new Storage({ directory }),
        transport: new MemoryNetwork().transport(id),
        stateMachine: { apply: () => undefined },
      });
      await node.start();
      await node.stop();
    };
    try {
      await foundCluster(
        new Storage({ directory }),
        ['a', 'b'].map((id) => ({ id, address: id })),
      );
      await run('a');
      await expect(run('b')).rejects.toMatchObject({ code: 'KIWI_STORAGE_FOREIGN' });
      await run('a');
    } finally {
      await rm(directory, { recursive: true });
    }
  },
);
