import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { NetworkError } from '@kiwi/kernel';

/**
 * Systems give higher ports to outgoing connections, and one of those could take the port of a
 * killed node before it restarts.
 */
const [lowest, highest] = [12_000, 32_000];
const attemptsMax = 1_000;

/** Returns different ports on which nobody listens at the moment. */
export async function freePorts(host: string, count: number): Promise<readonly number[]> {
  const ports = new Set<number>();
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const port = randomInt(lowest, highest);
    if (await isFree(host, port)) ports.add(port);
    if (ports.size === count) return [...ports];
  }
  const text = `cannot listen on ${host}: no port from ${lowest} to ${highest} is available`;
  throw new NetworkError('KIWI_LISTEN_FAILED', text);
}

function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}
