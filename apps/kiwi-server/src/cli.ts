import { runCommand } from '@kiwi/cli';
import { completeFileHandles } from '@kiwi/kernel/files';
import { stopSignal } from './signals.ts';

/**
 * Runs a command line in this process, and ends the process. Only `serve` and the processes of
 * shards load the server, so that the other commands start at once.
 *
 * @param onServing learns that a node in this process has started
 * @param enlargeHeap may start the whole program again, so only the program itself supplies it
 */
export async function runCli(
  argv: readonly string[],
  onServing = (): void => undefined,
  enlargeHeap = (): void => undefined,
): Promise<void> {
  const { env, stdout, stderr } = process;
  // Without a listener, a closed pipe would end the process: `kiwi --help | head -1`.
  for (const stream of [stdout, stderr]) stream.on('error', () => undefined);
  await completeFileHandles();
  let isNode = false;
  const exitCode = await runCommand(argv, {
    env,
    stdout,
    stderr,
    stdin: () => process.stdin,
    stopSignal,
    enlargeHeap,
    parameterRules: async () => (await import('./assembly/server-settings.ts')).parameterRules,
    checkFiles: async (configuration) =>
      (await import('./check-files.ts')).checkFiles(configuration, env),
    remoteNodes: async (configuration) =>
      (await import('./remote-nodes.ts')).remoteNodes(configuration),
    async serve(request) {
      isNode = true;
      await (await import('./serve.ts')).serve(request, onServing);
    },
    async serveShard() {
      isNode = true;
      await (await import('./serve.ts')).serveShard(onServing);
    },
  }).catch((error: unknown) => {
    stderr.write(`kiwi: ${error instanceof Error ? error.stack : String(error)}\n`);
    return 1;
  });
  // A slow reader gets the whole result of a command, but must not keep a node from stopping.
  if (!isNode && stdout.writableLength > 0) await new Promise((done) => stdout.write('', done));
  await endProcess(exitCode);
}

/**
 * Ends the process. `process.exit` waits for every thread, also for one that a hanging mount of the
 * backup holds. Only a signal ends such a process.
 */
async function endProcess(status: number): Promise<never> {
  const isUsingFiles = process.getActiveResourcesInfo().includes('FSReqPromise');
  if (isUsingFiles && (await import('@kiwi/backup')).isDirectoryStuck()) {
    // A service manager takes SIGTERM for a clean stop.
    const signal = status === 0 ? 'SIGTERM' : 'SIGKILL';
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
  process.exit(status);
}
