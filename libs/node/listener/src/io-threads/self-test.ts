import { once } from 'node:events';
import { Socket } from 'node:net';
import { realClock, withTimeout } from '@kiwi/kernel';
import { offerLine } from './descriptors.ts';
import type { ThreadLink } from './thread-link.ts';

/** A thread that has just started shares the CPU with the loading of the data. */
const timeoutMs = 10_000;

/**
 * Moves a socket to the thread, and sends a byte there and back. Passing sockets relies on bindings
 * that a release of Node.js may change, and a thread that cannot do it would drop every client.
 * @throws Error if the byte does not return
 */
export async function testThread(link: Pick<ThreadLink, 'adopt'>): Promise<void> {
  const client = new Socket().on('error', () => undefined);
  const closed = new Promise<false>((resolve) => client.on('close', () => resolve(false)));
  try {
    const served = await offerLine((path) => {
      client.connect(path);
      return closed;
    });
    if (served === null) throw new Error('the socket for its self-test cannot be connected');
    link.adopt(served, false, (moved) => {
      moved.on('error', () => undefined).on('end', () => moved.destroy());
      moved.on('data', (bytes: Buffer) => moved.write(bytes));
      // A byte that is sent earlier could be read by the main thread.
      client.write('?');
    });
    const echoed = once(client, 'data').then(() => true);
    const hasPassed = await withTimeout(realClock, timeoutMs, Promise.race([echoed, closed])).catch(
      () => false,
    );
    if (!hasPassed)
      throw new Error('the thread has failed its self-test: it cannot serve a socket');
  } finally {
    client.destroy();
  }
}
