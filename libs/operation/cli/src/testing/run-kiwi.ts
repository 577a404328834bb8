import { PassThrough } from 'node:stream';
import type { CliEnvironment } from '../cli-environment.ts';
import { runCommand } from '../program.ts';

export interface CommandResult {
  exitCode: number;
  stdout: string;
  stderr: string;
}

/** Runs a command line in an environment without variables, terminal, signals or node. */
export async function runKiwi(
  argv: readonly string[],
  changes: Partial<CliEnvironment> = {},
): Promise<CommandResult> {
  const result = { exitCode: 0, stdout: '', stderr: '' };
  const refuse = () => Promise.reject(new Error('This test must not start a node.'));
  result.exitCode = await runCommand(argv, {
    env: {},
    stdout: {
      write(text, done) {
        result.stdout += text;
        done?.();
      },
    },
    stderr: { write: (text) => void (result.stderr += text) },
    stdin: () => new PassThrough(),
    stopSignal: () => new Promise(() => undefined),
    enlargeHeap: () => undefined,
    remoteNodes: () => Promise.reject(new Error('The specs of the commands run no node.')),
    parameterRules: () => Promise.resolve({ names: [], check: () => null }),
    checkFiles: () => Promise.resolve([]),
    serve: refuse,
    serveShard: refuse,
    ...changes,
  });
  return result;
}
