import { crc32 } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import type { SnapshotMeta } from '../core/types.ts';
import { MemorySnapshotStore } from '../memory/memory-snapshot-store.ts';
import type { SnapshotReader, SnapshotReceiver } from '../ports/snapshot-store.ts';
import type { SnapshottingStateMachine } from '../ports/state-machine.ts';
import type { SnapshotStoreSubject } from './snapshot-store-case.ts';
import { snapshotStoreSuite } from './snapshot-store-suite.ts';
import { TextMap } from './text-map.ts';

type Store = MemorySnapshotStore;
type StoreClass = new (stateMachine: TextMap, before?: Store) => Store;

/** The names of the cases that this store fails. */
async function failures(Subject: StoreClass): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const { name, run } of snapshotStoreSuite) {
    await run(() => Promise.resolve(subject(Subject))).catch(() => failed.push(name));
  }
  return failed;
}

function subject(Subject: StoreClass): SnapshotStoreSubject {
  const stores = new Map<string, Store>();
  return {
    start: (node) => {
      const machine = new TextMap();
      const store = new Subject(machine, stores.get(node));
      stores.set(node, store);
      return Promise.resolve({
        store,
        set: (key, value) => machine.set(key, value),
        contents: () => machine.contents(),
        breakNextSave: () => machine.breakNextSave(),
      });
    },
    dispose: () => Promise.resolve(),
  };
}

/** Reads the state slightly after the call. */
class LateCut extends MemorySnapshotStore {
  override async save(meta: SnapshotMeta): Promise<void> {
    await Promise.resolve();
    await super.save(meta);
  }
}

/** Reports success although saving failed. */
class SilentFailure extends MemorySnapshotStore {
  override save(meta: SnapshotMeta): Promise<void> {
    return super.save(meta).catch(() => undefined);
  }
}

/** Keeps an installed snapshot only in memory, so that a restart finds the old one. */
class ForgetfulInstall extends MemorySnapshotStore {
  readonly #machine: TextMap;
  readonly #receivedBy: MemorySnapshotStore;

  constructor(machine: TextMap, before?: Store) {
    super(machine, before);
    this.#machine = machine;
    this.#receivedBy = new MemorySnapshotStore(this.#machine);
  }
  override receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    return this.#receivedBy.receive(meta);
  }
}

/** Makes an installed snapshot durable, but does not change the state machine. */
class StaleState extends MemorySnapshotStore {
  constructor(machine: TextMap, before?: Store) {
    let opened = false;
    const deaf: SnapshottingStateMachine = {
      apply: () => undefined,
      snapshot: () => machine.snapshot(),
      restore: (pieces) => (opened ? Promise.resolve() : machine.restore(pieces)),
    };
    super(deaf, before);
    const open = this.open.bind(this);
    this.open = () => open().finally(() => (opened = true));
  }
}

/** An `abort` that installs the snapshot anyway. */
class AbortInstalls extends MemorySnapshotStore {
  override async receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    const receiver = await super.receive(meta);
    return { ...receiver, abort: () => receiver.install().catch(() => undefined) };
  }
}

/** Loses the index of the membership. */
class LostMembership extends MemorySnapshotStore {
  override save(meta: SnapshotMeta): Promise<void> {
    return super.save({ ...meta, membership: { ...meta.membership, index: 1 } });
  }
}

/** A reader that switches to the newest snapshot. */
class MovingReader extends MemorySnapshotStore {
  override async read(): Promise<SnapshotReader | null> {
    const reader = await super.read();
    if (reader === null) return null;
    let bytesRead = 0;
    return {
      ...reader,
      next: async (bytesMax) => {
        const now = await super.read();
        for (let left = bytesRead; left > 0;) {
          left -= (await now?.next(left))?.byteLength ?? left;
        }
        const chunk = (await now?.next(bytesMax)) ?? null;
        bytesRead += chunk?.byteLength ?? 0;
        return chunk;
      },
    };
  }
}

/** Reuses one buffer for all chunks. */
class SharedBuffer extends MemorySnapshotStore {
  override async read(): Promise<SnapshotReader | null> {
    const reader = await super.read();
    if (reader === null) return null;
    const shared = new Uint8Array(4096);
    return {
      ...reader,
      next: async (bytesMax) => {
        const chunk = await reader.next(Math.min(bytesMax, shared.byteLength));
        if (chunk === null) return null;
        shared.set(chunk);
        return shared.subarray(0, chunk.byteLength);
      },
    };
  }
}

/** Sends no checksum, and accepts any data as complete. */
class Unchecked extends MemorySnapshotStore {
  override async read(): Promise<SnapshotReader | null> {
    const reader = await super.read();
    if (reader === null) return null;
    const whole = await reader.next(Infinity);
    let bytes = whole?.subarray(0, -4) ?? new Uint8Array();
    return {
      ...reader,
      next: (bytesMax) => {
        const chunk = bytes.subarray(0, bytesMax);
        bytes = bytes.subarray(chunk.byteLength);
        return Promise.resolve(chunk.byteLength > 0 ? chunk : null);
      },
    };
  }
  override async receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    const receiver = await super.receive(meta);
    let checksum = 0;
    return {
      ...receiver,
      write: (chunk) => {
        checksum = crc32(chunk, checksum);
        return receiver.write(chunk);
      },
      install: async () => {
        const end = new Uint8Array(4);
        new DataView(end.buffer).setUint32(0, checksum);
        await receiver.write(end);
        await receiver.install();
      },
    };
  }
}

describe('snapshotStoreSuite', () => {
  it('accepts a store that fulfils the contract', async () => {
    expect(await failures(MemorySnapshotStore)).toEqual([]);
  });

  const broken: readonly (readonly [string, StoreClass])[] = [
    ['captures the state too late', LateCut],
    ['does not report a failed save', SilentFailure],
    ['forgets an installed snapshot at a restart', ForgetfulInstall],
    ['installs without replacing the state', StaleState],
    ['installs an aborted snapshot', AbortInstalls],
    ['loses the position of the members', LostMembership],
    ['continues to read from a newer snapshot', MovingReader],
    ['reuses the memory of a chunk', SharedBuffer],
    ['does not detect altered data', Unchecked],
  ];
  it.each(broken)('rejects a store that %s', async (_what, Broken) => {
    expect(await failures(Broken)).not.toEqual([]);
  });
});
