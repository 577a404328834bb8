import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@kiwi/test-cluster';
import type { ProgramResult } from '@kiwi/test-cluster';
import { root } from './repository-files.ts';

export interface Program {
  /** A name that ends with `.ts` or `.js`. */
  readonly file: string;
  readonly code: string;
}

/** A temporary project whose programs import the built packages of a checkout. */
export class ProgramFolder {
  readonly #path = mkdtempSync(join(tmpdir(), 'kiwi-programs-'));

  constructor(checkout = root) {
    symlinkSync(join(checkout, 'node_modules'), join(this.#path, 'node_modules'));
    symlinkSync(join(checkout, 'apps/kiwi-server/dist/embedded'), join(this.#path, 'kiwi'));
    const manifest = { name: 'kiwi', type: 'module', exports: './kiwi/index.js' };
    writeFileSync(join(this.#path, 'package.json'), JSON.stringify(manifest));
  }

  /** Returns the compiler's errors. JavaScript has no annotations, so its check is not strict. */
  async compile(programs: readonly Program[]): Promise<string> {
    for (const { file, code } of programs) writeFileSync(join(this.#path, file), code);
    const tsc = join(root, 'node_modules/.bin/tsc');
    const common = '--module nodenext --target es2023 --lib es2023 --types node --skipLibCheck';
    let errors = '';
    for (const [suffix, own] of [
      ['.ts', '--strict'],
      ['.js', '--strict false --allowJs --checkJs'],
    ] as const) {
      const files = programs.map(({ file }) => file).filter((file) => file.endsWith(suffix));
      if (files.length === 0) continue;
      const args = [
        ...`${common} ${own} --pretty false --rootDir . --outDir out`.split(' '),
        ...files,
      ];
      const { code, output } = await runProgram(tsc, args, { cwd: this.#path });
      if (code !== 0) errors += output || `tsc ended with status ${code}.\n`;
    }
    return errors;
  }

  /** Runs a compiled program to its end, in an empty directory. */
  run({ file }: Program, env: NodeJS.ProcessEnv = {}): Promise<ProgramResult> {
    const compiled = join(this.#path, 'out', file.replace(/ts$/, 'js'));
    const cwd = mkdtempSync(join(this.#path, 'run-'));
    return runProgram(process.execPath, [compiled], { cwd, env });
  }

  remove(): void {
    rmSync(this.#path, { recursive: true, force: true });
  }
}
