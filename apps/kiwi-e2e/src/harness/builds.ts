/** Compiles the programs in Go and Java that tests run. Both fetch their libraries first. */
import { readdir } from 'node:fs/promises';
import { basename, delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@kiwi/test-cluster';
import type { Program } from '@kiwi/test-needs';
import { pathOf } from './programs.ts';

/**
 * The time that a spec's setup needs for its builds. With an empty cache, Go compiles its standard
 * library, which takes minutes on a busy machine.
 */
export const buildMsMax = 600_000;

/** The absolute path of a file or folder of this project. */
export const sourceOf = (path: string): string =>
  fileURLToPath(new URL(`../../${path}`, import.meta.url));

async function build(program: Program, args: readonly string[], source: string): Promise<void> {
  const options = { cwd: sourceOf(source), timeoutMs: buildMsMax, env: { CGO_ENABLED: '0' } };
  const { code, output } = await runProgram(pathOf(program), args, options);
  if (code !== 0) throw new Error(`${program} failed in ${source}: ${output}`);
}

/** Builds the package in the folder `source` into `folder`. Returns the program. */
export async function buildGo(source: string, folder: string): Promise<string> {
  const program = join(folder, basename(source));
  await build('go', ['build', '-buildvcs=false', '-o', program], source);
  return program;
}

/** Builds the classes beside the `pom.xml` in `source` into `folder`. Returns their class path. */
export async function buildJava(source: string, folder: string): Promise<string> {
  const copy = ['dependency:copy-dependencies', `-DoutputDirectory=${folder}`];
  await build('mvn', ['--batch-mode', '--quiet', ...copy], source);
  const classPath = [folder, join(folder, '*')].join(delimiter);
  const files = (await readdir(sourceOf(source))).filter((name) => name.endsWith('.java'));
  await build('javac', ['--release', '25', '-cp', classPath, '-d', folder, ...files], source);
  return classPath;
}
