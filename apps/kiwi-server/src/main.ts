#!/usr/bin/env node
import { replaceEngineFlags } from '@kiwi/process-limits';

const argv = process.argv.slice(2);

/** Loads only what a command for a running cluster needs. */
async function isClusterCommand(): Promise<boolean> {
  if (argv[0] === undefined || !/^[a-z]+$/.test(argv[0]) || argv[0] === 'serve') return false;
  const { runClusterCommand } = await import('./cluster-command.ts');
  return runClusterCommand(argv);
}

if (argv[0] === 'full-sync') {
  // A node waits for it, so it loads as little as possible.
  const { fullSyncCommand } = await import('@kiwi/migration');
  await fullSyncCommand(argv.slice(1));
} else if (!(await isClusterCommand())) {
  // Call it before importing anything large, because everything loaded up to here is loaded twice.
  replaceEngineFlags();
  const { runCli } = await import('./cli.ts');
  await runCli(argv);
}
