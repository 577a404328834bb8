import { randomBytes } from 'node:crypto';
import { constants, readFileSync, readSync, read, rmSync, statSync } from 'node:fs';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { webAssembly } from '@kiwi/wasm';
import { times } from '../../common/lists.ts';
import { after } from '../common/command-load.ts';
import { randomBelow } from '../common/commands.ts';
import { median } from '../common/statistics.ts';
import { measure } from '../common/turns.ts';

export const blockBytes = 4096;
const chunkBytes = 4 * 1024 * 1024;
const fileBytesMax = 1024 ** 3;
const readsInFlight = 32;

export interface BareReads {
  p50Ms: number;
  rate: number;
}

type ArgsOf = (slot: number) => [fd: number, into: Buffer, at: number, bytes: number, from: number];

/**
 * Runs a load, and adds the `reads` per command. Linux counts them only for a whole device, so they
 * include those of other programs. They are null where the directory is not on one device.
 */
export async function measureReads(load: Parameters<typeof measure>[0]) {
  const before = readsOfDevice(load.server.directory);
  const run = await measure(load);
  const now = readsOfDevice(load.server.directory);
  const reads = before === null || now === null ? null : (now - before) / run.count;
  return { ...run, reads };
}

function readsOfDevice(path: string) {
  const { dev } = statSync(path);
  const major = (dev >> 8) & 0xfff;
  const minor = (dev & 0xff) | ((dev >> 12) & 0xfff00);
  const line = new RegExp(`^\\s*${major}\\s+${minor} \\S+ (\\d+)`, 'm');
  const found = line.exec(readFileSync('/proc/diskstats', 'utf8'));
  return found === null ? null : Number(found[1]);
}

/** Direct reads of random blocks from Node.js: the p50 of single ones, and the rate of many. */
export async function bareReads(
  directory: string,
  dataBytes: number,
  seconds: number,
): Promise<BareReads> {
  const path = join(directory, 'bare-reads');
  const chunks = Math.ceil(Math.min(dataBytes, fileBytesMax) / chunkBytes);
  await writeRandomFile(path, chunks);
  const file = await open(path, constants.O_RDONLY | constants.O_DIRECT);
  // Direct reads need aligned memory, which a plain Buffer is not.
  const memory = Buffer.from(new webAssembly.Memory({ initial: 2 }).buffer);
  const position = () => blockBytes * randomBelow((chunks * chunkBytes) / blockBytes);
  const argsOf: ArgsOf = (slot) => [file.fd, memory, slot * blockBytes, blockBytes, position()];
  try {
    return { p50Ms: medianRead(argsOf, seconds), rate: await rateOfReads(argsOf, seconds) };
  } finally {
    await file.close();
    rmSync(path);
  }
}

async function writeRandomFile(path: string, chunks: number) {
  const file = await open(path, 'w');
  const chunk = randomBytes(chunkBytes);
  await writeFile(
    file,
    times(chunks, () => chunk),
  );
  await file.sync();
  await file.close();
}

function medianRead(argsOf: ArgsOf, seconds: number) {
  const durations = [];
  for (const isOver = after(seconds); !isOver();) {
    const beginMs = performance.now();
    readSync(...argsOf(0));
    durations.push(performance.now() - beginMs);
  }
  return median(durations);
}

async function rateOfReads(argsOf: ArgsOf, seconds: number) {
  const isOver = after(seconds);
  const beginMs = performance.now();
  let count = 0;
  const reader = (slot: number) =>
    new Promise<void>((resolve, reject) => {
      const next = (error: Error | null): void => {
        if (error) return reject(error);
        if (isOver()) return resolve();
        count++;
        read(...argsOf(slot), next);
      };
      next(null);
    });
  await Promise.all(times(readsInFlight, reader));
  return (1000 * count) / (performance.now() - beginMs);
}
