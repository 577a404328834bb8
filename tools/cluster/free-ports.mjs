import { createServer } from 'node:net';

/**
 * Below the range that the kernel uses for outgoing connections. Otherwise such a connection could
 * get the port of a node that is being restarted. Cluster ports lie 10,000 lower.
 */
const [lowest, highest] = process.env.TEST_PORTS?.split('-').map(Number) ?? [23_000, 32_000];

/** Random ports on 127.0.0.1 that are currently free. Each is the first of `span` free ones. */
export async function freePorts(count, span = 1) {
  const ports = new Set();
  while (ports.size < count) {
    const port = lowest + Math.floor(Math.random() * (highest - lowest));
    const firsts = span === 1 ? [port] : [port, port - 10_000];
    const all = firsts.flatMap((first) => Array.from({ length: span }, (_, i) => first + i));
    const areFree = await Promise.all(all.map(isFree));
    if (areFree.every(Boolean)) ports.add(port);
  }
  return [...ports];
}

function isFree(port) {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
