import { StorageError } from '@kiwi/kernel';
import { FileTree, MemoryFileSystem } from '@kiwi/kernel/files';
import type { Folder, SystemCalls } from '@kiwi/kernel/files';
import { NodeIdentityStore } from '@kiwi/log-storage';
import { MemoryLogStorage } from '@kiwi/raft-core';
import type { StoredLog } from '@kiwi/raft-core';
import type { Disk, LogOptions, NodeLog } from './disk.ts';

/**
 * A disk that touches no file. Its content lasts as long as the object, so a node that starts again
 * with it finds everything that it has written. Several nodes can use it, each with its directory.
 */
export function memoryDisk(): Disk {
  const tree = new FileTree();
  /** A log has no files. It moves and disappears with its folder. */
  const logs = new WeakMap<Folder, MemoryLog>();
  return Object.assign(new MemoryFileSystem(faultlessCalls(tree)), {
    space: () => null,
    async logStorage(options: LogOptions): Promise<NodeLog> {
      const folder = tree.createFolder(options.directory);
      const log = logs.getOrInsertComputed(folder, () => new MemoryLog(options));
      return log;
    },
  });
}

function faultlessCalls(tree: FileTree): SystemCalls {
  const runNow: SystemCalls['runNow'] = (_kind, _path, work) => {
    const result = work();
    // Otherwise the tree would keep removed files for a power loss that never comes.
    tree.syncAll();
    return result;
  };
  return {
    tree,
    freeBytes: Infinity,
    tornLength: (length) => length,
    run: async (kind, path, work) => runNow(kind, path, work),
    runNow,
  };
}

/** The log of a node in memory, with the identity and the lock that a log on a disk has. */
class MemoryLog extends MemoryLogStorage implements NodeLog {
  readonly identity: NodeIdentityStore;
  readonly #directory: string;

  constructor({ directory, wallClock }: LogOptions) {
    super();
    this.#directory = directory;
    this.identity = new NodeIdentityStore({
      directory,
      wallClock,
      // The store remembers what it writes, and lives as long as the log.
      writer: { enqueue: () => Promise.resolve() },
      stored: { claim: null, incarnation: 0 },
    });
  }

  /** @throws StorageError `KIWI_STORAGE_LOCKED` */
  override open(): Promise<StoredLog> {
    return super.open().catch((cause: unknown) => {
      const text = `The directory ${this.#directory} is in use by another node.`;
      throw new StorageError('KIWI_STORAGE_LOCKED', text, { cause });
    });
  }
}
