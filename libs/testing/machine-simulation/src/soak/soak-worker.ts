import { parentPort, workerData } from 'node:worker_threads';
import { runSeed } from '../run/run-seed.ts';
import type { SeedOptions } from '../run/run-seed.ts';

// The soak sends the next seed when it has the report of the last one.
parentPort?.on('message', async (seed: number) => {
  parentPort?.postMessage(await runSeed(seed, workerData as SeedOptions));
});
