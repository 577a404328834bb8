import { createServer } from 'node:net';

/**
 * Below the range that the kernel uses for outgoing connections. Otherwise such a connection could
 * get the port of a node that is being restarted, or a peer that connects to a dead node's port
 * could connect to itself. The cluster ports of machines with shards lie 10,000 lower. The
 * ports between the two ranges are for stored data that contains its ports.
 */
const [lowest, highest] = [22_800, 31_900];

/**
 * Jest's workers take their ports from different parts of the range. The port of a killed node is
 * free, but will be needed again.
 */
const partSize = (highest - lowest) / 4;
const partStart = lowest + (Number(process.env['JEST_WORKER_ID'] ?? 0) % 4) * partSize;
/** Ports are given out in turn, so that none is given twice before its node has started. */
let next = Math.floor(Math.random() * partSize);

/** Ports on 127.0.0.1 that are currently free, each with those that `span` shards need. */
export async function freePorts(count: number, span = 1): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    if (next + span > partSize) next = 0;
    const port = partStart + next;
    next += span;
    const firsts = span === 1 ? [port] : [port, port - 10_000];
    const all = firsts.flatMap((first) => Array.from({ length: span }, (_, i) => first + i));
    const areFree = await Promise.all(all.map(isFree));
    if (areFree.every(Boolean)) ports.push(port);
  }
  return ports;
}

/** Whether the port on 127.0.0.1 is free. */
export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
