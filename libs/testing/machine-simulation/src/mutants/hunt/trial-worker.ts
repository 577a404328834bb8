import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import { parentPort, workerData } from 'node:worker_threads';
import type { runTrial, Trial } from './trial.ts';

/** A trial on the shared script with the switch of a mutant or none, or on the separate script. */
export type Order =
  | { readonly trial: Trial; readonly switchedOn: string | null }
  | { readonly trial: Trial; readonly newScript: string | null };

let switchedOn: string | null = null;

function load(script: string): typeof runTrial {
  const loaded = { exports: {} as { runTrial: typeof runTrial } };
  const evaluate = compileFunction(script, ['module', 'require', '__mutant']);
  evaluate(loaded, createRequire(import.meta.url), () => switchedOn);
  return loaded.exports.runTrial;
}

const runShared = load(workerData as string);
let runSeparate = runShared;

parentPort?.on('message', async (order: Order) => {
  const isShared = 'switchedOn' in order;
  if (isShared) switchedOn = order.switchedOn;
  else if (order.newScript !== null) runSeparate = load(order.newScript);
  parentPort?.postMessage(await (isShared ? runShared : runSeparate)(order.trial));
});
