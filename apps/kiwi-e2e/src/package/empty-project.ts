import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startChild } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';

export const root = fileURLToPath(new URL('../../../../', import.meta.url));
const environment = { ...process.env, NODE_OPTIONS: '' };

/** Creates the tarballs of packages and of the libraries that they need. Returns their paths. */
export function pack(names: readonly string[], folder: string): readonly string[] {
  const main = join(root, 'tools', 'package', 'main.ts');
  return run(process.execPath, [main, ...names, '--to', folder], root)
    .trim()
    .split('\n');
}

/** A user's project: a folder outside the workspace with only a package.json. */
export class EmptyProject {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static async create(): Promise<EmptyProject> {
    return new EmptyProject(await realpath(await mkdtemp(join(tmpdir(), 'kiwi-package-'))));
  }

  /**
   * Installs tarballs without a registry. Third-party dependencies are linked from this workspace,
   * where `npm ci` installed them.
   */
  async install(tarballs: readonly string[], ofOthers: readonly string[] = []): Promise<void> {
    const linked = ofOthers.map((name) => [name, `file:${join(root, 'node_modules', name)}`]);
    const manifest = { private: true, type: 'module', dependencies: Object.fromEntries(linked) };
    await this.write('package.json', JSON.stringify(manifest));
    const quiet = ['--no-audit', '--no-fund', '--ignore-scripts', '--cache', './npm-cache'];
    run('npm', ['install', '--offline', ...quiet, ...tarballs], this.folder);
  }

  /**
   * Compiles with strict settings, including checks of declaration files. Throws an error with the
   * compiler's output.
   */
  async compile(...files: readonly string[]): Promise<void> {
    const compilerOptions = {
      target: 'es2023',
      lib: ['es2023'],
      module: 'nodenext',
      strict: true,
      skipLibCheck: false,
      exactOptionalPropertyTypes: true,
      noUncheckedIndexedAccess: true,
      types: ['node'],
      typeRoots: [join(root, 'node_modules', '@types')],
    };
    await this.write('tsconfig.json', JSON.stringify({ compilerOptions, files }));
    run(join(root, 'node_modules', '.bin', 'tsc'), ['--project', '.'], this.folder);
  }

  write(file: string, text: string): Promise<void> {
    return writeFile(join(this.folder, file), text);
  }

  read(file: string): Promise<string> {
    return readFile(join(this.folder, file), 'utf8');
  }

  /** The file names in a folder. */
  files(folder: string): Promise<readonly string[]> {
    return readdir(join(this.folder, folder));
  }

  /** Runs a program to its end. Returns its output. */
  node(...args: readonly string[]): string {
    return run(process.execPath, args, this.folder);
  }

  /** Starts a program. */
  start(file: string, args: readonly string[]): RunningProgram {
    return startChild(process.execPath, [file, ...args], { cwd: this.folder, env: environment });
  }

  /** Starts a command of an installed package, as a shell does. */
  startCommand(name: string, args: readonly string[]): RunningProgram {
    const command = join(this.folder, 'node_modules', '.bin', name);
    return startChild(command, args, { cwd: this.folder, env: environment });
  }

  remove(): Promise<void> {
    return rm(this.folder, { recursive: true, force: true });
  }
}

/** The first block of code in a page, which must be JavaScript to run as pasted. */
export function firstExample(page: string): string {
  const [, language, code = ''] = /^```(\w*)\n(.*?)^```$/ms.exec(page) ?? [];
  if (language !== 'js') throw new Error('the first example of the page is not JavaScript');
  return code;
}

/** The first JavaScript block under a heading of a README. */
export function exampleBelow(readme: string, heading: string): string {
  const section = readme.split(/^## /m).find((part) => part.startsWith(`${heading}\n`));
  const code = section === undefined ? undefined : /^```js\n(.*?)^```$/ms.exec(section)?.[1];
  if (code === undefined) throw new Error(`the README has no example below "${heading}"`);
  return code;
}

function run(program: string, args: readonly string[], cwd: string): string {
  try {
    const options = { cwd, env: environment, encoding: 'utf8', timeout: 120_000 } as const;
    return execFileSync(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string };
    throw new Error(`${program} ${args.join(' ')} failed:\n${stdout}${stderr}`, { cause: error });
  }
}
