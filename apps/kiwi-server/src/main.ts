#!/usr/bin/env node
import { completeEngineFlags, replaceEngineFlags } from '@kiwi/process-limits/engine-flags';
import { runtimeProblem } from '@kiwi/process-limits/runtime';
import type * as Cli from './cli.ts';
import { loadScript } from './load-script.ts';

const problem = runtimeProblem();
if (problem !== null) {
  process.stderr.write(`kiwi: ${problem}\n`);
  process.exit(1);
}

const argv = process.argv.slice(2);
// The process of a node may start anew with other flags, so that comes before anything is loaded.
if (/^(serve$|-)/.test(argv[0] ?? 'serve')) replaceEngineFlags();
completeEngineFlags();

// One script with V8's code cache starts several times as fast as the modules that it consists of.
// Only the modules have source maps.
const { exports, storeCode } = process.sourceMapsEnabled
  ? { exports: await import('./cli.ts'), storeCode: undefined }
  : loadScript<typeof Cli>(new URL('./script/kiwi.cjs', import.meta.url));
// Short commands run without the flags of a node, so they need a cache of their own.
if (process.execArgv.length === 0 && storeCode !== undefined) process.once('exit', storeCode);
await exports.runCli(argv, storeCode, replaceEngineFlags);
