import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** A seed makes much garbage, and a later seed needs the same functions again. */
const engineFlags = ['--max-semi-space-size=64', '--no-flush-bytecode'];

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** @throws Error with the output, unless the script ends with the status 0 */
function run(script: string, ...flags: string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(
      process.execPath,
      [...engineFlags, pathOf(script), ...flags],
      { maxBuffer: 2 ** 28 },
      (error, output) => {
        if (error === null) resolve(output);
        else reject(new Error(`${error.message}\n${output.slice(-8_000)}`));
      },
    );
  });
}

export const build = () =>
  run('../../../../../node_modules/.bin/tsc', '--build', pathOf('../../tsconfig.lib.json'));

/** A seed claims the uncaught errors of its process, so it cannot share one with Jest. */
export const machines = (...flags: string[]) => run('../../dist/machines-main.js', ...flags);

export const mutants = (...flags: string[]) =>
  run('../../dist/mutants-main.js', '--workers=1', ...flags);
