import { crc32 } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { bytes } from '../../core/testing/test-core.ts';
import type { SnapshotMeta } from '../../core/types.ts';
import type { SnapshotStore } from '../../ports/snapshot-store.ts';
import { SnapshotReceiverIo } from './snapshot-receiver-io.ts';

const snapshot: SnapshotMeta = { index: 7, term: 2, membership: { index: 0, data: bytes('m') } };

function setUp(appliedIndex = 0) {
  const log: string[] = [];
  /** Data of aborted transfers. */
  const dropped: string[] = [];
  const store: Pick<SnapshotStore, 'receive'> = {
    receive: async () => {
      let received = '';
      return {
        write: async (chunk) => void (received += String.fromCharCode(...chunk)),
        install: async () => void log.push(`restored ${received}`),
        abort: async () => void dropped.push(received),
      };
    },
  };
  const receiver = new SnapshotReceiverIo({
    store,
    stored: ({ transfer, sequence }, stored) => log.push(`${transfer}/${sequence} ${stored}`),
    replaceState: (load) => load(),
    beforeInstall: () => {
      log.push('paused');
      return Promise.resolve(appliedIndex);
    },
    installed: ({ transfer }) => log.push(`${transfer} installed`),
    kept: () => log.push('kept'),
    failed: (error) => log.push(error.message),
  });
  const take = (transfer: number, sequence: number, data: string, before: string, last = false) => {
    const checksum = crc32(bytes(before + data));
    const chunk = { data: bytes(data), checksum, last };
    receiver.store({ type: 'storeSnapshot', from: 'a', transfer, snapshot, sequence, chunk });
  };
  return { log, dropped, receiver, take };
}

describe('SnapshotReceiverIo', () => {
  it('stores each chunk and installs the snapshot with the last one, while apply is paused', async () => {
    const { log, receiver, take } = setUp();
    take(1, 0, 'ab', '');
    take(1, 1, 'cd', 'ab', true);
    await receiver.idle();
    expect(log).toEqual(['1/0 true', 'paused', 'restored abcd', '1 installed']);
  });

  it('refuses a chunk with a wrong cumulative checksum, and forgets the earlier ones', async () => {
    const { log, receiver, take } = setUp();
    take(1, 0, 'ab', '');
    take(1, 1, 'cd', 'aX');
    take(1, 2, 'ef', 'abcd', true);
    await receiver.idle();
    expect(log).toEqual([
      '1/0 true',
      'chunk 1 of the snapshot from a does not have its checksum',
      '1/1 false',
      'the snapshot from a has no beginning',
      '1/2 false',
    ]);
  });

  // Found by the simulation: the state machine went back to before the start of the compacted log.
  it('does not install a snapshot whose entries were applied in the meantime', async () => {
    const { log, receiver, take } = setUp(snapshot.index);
    take(1, 0, 'ab', '');
    take(1, 1, 'cd', 'ab', true);
    await receiver.idle();
    expect(log).toEqual(['1/0 true', 'paused', 'kept', '1/1 false']);
  });

  it('drops the received chunks if the state has advanced in another way', async () => {
    const { log, dropped, receiver, take } = setUp();
    take(1, 0, 'ab', '');
    await receiver.idle();
    receiver.applied(snapshot.index - 1);
    await receiver.idle();
    expect(dropped).toEqual([]);
    receiver.applied(snapshot.index);
    await receiver.idle();
    expect(dropped).toEqual(['ab']);
    take(1, 1, 'cd', 'ab', true);
    await receiver.idle();
    expect(log).toEqual(['1/0 true', 'the snapshot from a has no beginning', '1/1 false']);
  });

  it('starts again with a new transfer', async () => {
    const { log, receiver, take } = setUp();
    take(1, 0, 'ab', '');
    take(2, 0, 'xy', '');
    take(1, 1, 'cd', 'ab', true);
    take(2, 0, 'xy', '');
    take(2, 1, 'z', 'xy', true);
    await receiver.idle();
    expect(log.filter((line) => line.startsWith('restored'))).toEqual(['restored xyz']);
  });
});
