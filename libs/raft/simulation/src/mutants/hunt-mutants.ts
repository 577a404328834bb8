import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { buildFolder, buildMutant } from './build-mutant.ts';
import type { Hunt, HuntResult } from './hunt-by-seeds.ts';
import type { Mutant } from './mutant.ts';

export interface MutantResult {
  readonly mutant: Mutant;
  readonly killed: boolean;
  /** The spec, or the broken rules and the number of seeds. */
  readonly by: string;
  /** Null if a spec was run. */
  readonly medianSeeds: number | null;
}

/** Hunts several mutants in parallel. `onResult` receives each result when it is ready. */
export async function huntMutants(
  mutants: readonly Mutant[],
  hunt: Hunt,
  workers: number,
  onResult: (result: MutantResult) => void,
): Promise<void> {
  const waiting = [...mutants];
  const drain = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      onResult(await huntMutant(mutant, hunt));
    }
  };
  try {
    await Promise.all(Array.from({ length: workers }, drain));
  } finally {
    rmSync(buildFolder(), { recursive: true, force: true });
  }
}

async function huntMutant(mutant: Mutant, hunt: Hunt): Promise<MutantResult> {
  const folder = join(buildFolder(), mutant.name);
  const module = buildMutant(mutant, folder);
  if (mutant.spec !== undefined) {
    const killed = await huntBySpec(folder, mutant.spec);
    return { mutant, killed, by: mutant.spec, medianSeeds: null };
  }
  const { seedsNeeded, invariants } = await huntInThread(module, hunt);
  const sorted = [...seedsNeeded].sort((a, b) => a - b);
  const median = sorted[Math.floor(sorted.length / 2)] ?? null;
  return { mutant, killed: median !== null, by: invariants.join(', '), medianSeeds: median };
}

function huntInThread(module: URL, hunt: Hunt): Promise<HuntResult> {
  const worker = new Worker(new URL('./mutant-worker.js', import.meta.url), {
    workerData: { module: module.href, hunt },
  });
  return new Promise<HuntResult>((resolve, reject) => {
    worker.on('error', reject);
    worker.on('message', resolve);
  });
}

const workspace = fileURLToPath(new URL('../../../../../', import.meta.url));

/**
 * Runs one spec of raft-core against the mutated source in `folder`. Returns true if the spec
 * fails, as it should.
 */
async function huntBySpec(folder: string, spec: string): Promise<boolean> {
  const config = JSON.stringify({
    preset: fileURLToPath(new URL('../../../../../jest.preset.cjs', import.meta.url)),
    rootDir: folder,
  });
  const args = ['node_modules/jest/bin/jest.js', '-i', '--config', config, '--runTestsByPath'];
  const child = spawn(process.execPath, [...args, `${folder}/src/${spec}`], {
    cwd: workspace,
    env: {
      ...process.env,
      // This code parses the report, and nx requests colours.
      FORCE_COLOR: '0',
    },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let report = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (report += text));
  const code = await new Promise<number | null>((resolve, reject) => {
    child.on('error', reject).on('close', resolve);
  });
  const failed = /^Tests: +(\d+) failed/m.exec(report);
  // A spec that could not run has found nothing.
  if (code !== 0 && failed === null) throw new Error(`${spec} did not run:\n${report}`);
  return code !== 0;
}
