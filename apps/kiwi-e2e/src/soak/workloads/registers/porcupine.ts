import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '@kiwi/test-cluster';
import { buildGo } from '../../../harness/builds.ts';
import type { Operation } from './history.ts';

const programTimeoutMs = 600_000;

/** Runs Porcupine, a linearizability checker that shares no code or author with Kiwi. */
export class Porcupine {
  readonly #program: string;
  readonly #historyFile: string;

  private constructor(program: string, folder: string) {
    this.#program = program;
    this.#historyFile = join(folder, 'history.json');
  }

  /** The folder gets the program, the history, and the diagram of a violation. */
  static async builtIn(folder: string): Promise<Porcupine> {
    return new Porcupine(await buildGo('porcupine', folder), folder);
  }

  /** Returns what was checked. A key that stays undecided proves nothing, so it throws as well. */
  async check(operations: readonly Operation[], keyTimeoutMs = 60_000): Promise<string> {
    await writeFile(this.#historyFile, JSON.stringify(operations));
    const args = [`-timeout=${keyTimeoutMs}ms`, this.#historyFile];
    const { code, output } = await runProgram(this.#program, args, { timeoutMs: programTimeoutMs });
    if (code !== 0) throw new Error(`Porcupine: ${output.trim() || 'it ended without a verdict'}`);
    return output.trim();
  }
}
