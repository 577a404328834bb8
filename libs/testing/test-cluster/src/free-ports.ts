import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Below the range that the kernel uses for outgoing connections. Otherwise such a connection could
 * get the port of a node that is being restarted, or a peer that connects to a dead node's port
 * could connect to itself. The cluster ports of machines with shards lie 10,000 lower. The
 * ports between the two ranges are for stored data that contains its ports.
 * `TEST_PORTS=32000-32400` chooses another range, whose end is not used.
 */
const [lowest = 22_800, highest = 31_900] = process.env['TEST_PORTS']?.split('-').map(Number) ?? [];

/**
 * Specs that run at the same time take their ports from different parts of the range. The port of a
 * killed node is free, but will be needed again.
 */
const parts = 4;
const partSize = Math.floor((highest - lowest) / parts);
/** A process claims a part by listening on its first port. */
let claim: Promise<Server> | null = null;
/** Ports are given out in turn, so that none is given twice before its node has started. */
let next = Math.floor(Math.random() * partSize);

/** Ports on 127.0.0.1 that are currently free, each with those that `span` shards need. */
export async function freePorts(count: number, span = 1): Promise<number[]> {
  const { port: partStart } = (await (claim ??= claimPart())).address() as AddressInfo;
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

/** Leaves the ports of this process to others. */
export async function releasePorts(): Promise<void> {
  const held = claim;
  claim = null;
  (await held)?.close();
}

async function claimPart(): Promise<Server> {
  for (let part = 0; ; part = (part + 1) % parts) {
    const server = await listen(lowest + part * partSize);
    if (server !== null) return server.unref();
    if (part === parts - 1) await sleep(100);
  }
}

/** Whether the port on 127.0.0.1 is free. */
export async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  return server !== null && new Promise((resolve) => server.close(() => resolve(true)));
}

function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(null));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
