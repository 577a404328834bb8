import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { previousRelease } from '@kiwi/rpc';
import { ProgramFolder } from '../docs/program-folder.ts';
import { readExports } from './library-surface.ts';
import { recordOf } from './release-list.ts';
import { readPrograms, recordPrograms } from './release-programs.ts';
import { signatureProgram } from './signature-program.ts';
import { UpgradeSteps } from './upgrade-steps.ts';

const folder = new ProgramFolder();
const next = mkdtempSync(join(tmpdir(), 'next-'));
afterAll(() => {
  folder.remove();
  rmSync(next, { recursive: true });
});

/** The compiler's errors for an export or a member that does not exist, with its name. */
const missingName =
  /^\S+ error TS(?:2305|2339|2551|2694|2724): .*?(?:Property|member|named) '(\w+)'/;

it('the programs of the previous release compile, and so do those that this one would record', async () => {
  recordPrograms(next);
  const programs = [recordOf(previousRelease), next].map(readPrograms);
  for (const ofRelease of programs) expect(ofRelease.length).toBeGreaterThan(5);
  const steps = new UpgradeSteps();
  const errors = (await folder.compile(programs.flat())).split(/\n(?! )/).filter(Boolean);
  expect(errors.filter((error) => !steps.name(missingName.exec(error)?.[1] ?? ''))).toEqual([]);
}, 240_000);

it('the check refuses each change that breaks a caller, and accepts additions', async () => {
  const released = `
    export interface LogOptions { path: string; size?: number; }
    export declare function open(options: LogOptions): Log;
    export declare class Log {
      constructor(name: string);
      read(from: number | null, to?: number): string;
    }`;
  const breaking = [
    ['name: string', 'name: number'],
    ['number | null', 'number'],
    ['to?', 'to'],
    ['): Log', ', mode: string): Log'],
    ['): string', '): string | null'],
    ['size?', 'size'],
    ['path: string', 'path: string; mode: string'],
  ] as const;
  const harmless = [
    ['): Log', ', mode?: string): Log'],
    ['path: string', 'path?: string | URL; mode?: string'],
    ['read(', 'close(): void; read('],
  ] as const;
  writeFileSync(join(next, 'log.d.ts'), released);
  const program = signatureProgram(readExports([['log', join(next, 'log.d.ts')]]));
  const changes = [...breaking, ...harmless];
  const errors = await folder.compile(
    changes.flatMap(([before, after], i) => [
      { file: `log${i}.ts`, code: released.replace(before, after) },
      { file: `user${i}.ts`, code: program.replace("'log'", `'./log${i}.js'`) },
    ]),
  );
  expect(changes.filter((_, i) => errors.includes(`user${i}.ts`))).toEqual(breaking);
});
