// The program of the thread that merges the runs of data on disk.
import { closeSync, openSync, readSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import { CompactionService } from '@kiwi/runs';
import type { CompactionData } from '@kiwi/runs';

/** No file stays open, so that a deleted one frees its space at once. */
function read(path: string, position: number, target: Uint8Array): void {
  const descriptor = openSync(path, 'r');
  try {
    for (let filled = 0; filled < target.length;) {
      const bytes = readSync(descriptor, target, filled, target.length - filled, position + filled);
      if (bytes === 0) throw new Error(`${path} ends before byte ${position + filled}.`);
      filled += bytes;
    }
  } finally {
    closeSync(descriptor);
  }
}

/** The flags of the process may let an unhandled rejection pass, but an exception ends a thread. */
function crash(error: unknown): void {
  setImmediate(() => {
    throw error;
  });
}

const port = parentPort as MessagePort;
const service = new CompactionService(workerData as CompactionData, {
  send: (message) => port.postMessage(message),
  read,
});
port.on('message', (message) => void service.receive(message).catch(crash));
