import { register } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import type { Setup } from './seed-thread.ts';

const { replacements, only } = workerData as Setup;
if (Object.keys(replacements).length > 0) {
  register('./module-hooks.js', import.meta.url, { data: replacements });
}
// A static import would load Kiwi before the hooks are in force.
const { runSeed } = await import('../../run/run-seed.ts');

parentPort?.on('message', async (seed: number) => {
  parentPort?.postMessage((await runSeed(seed, only)).violation);
});
