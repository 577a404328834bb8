import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { ProgramFolder } from '../docs/program-folder.ts';
import { readExports } from './library-surface.ts';
import { recordOf, releases } from './release-list.ts';
import { readPrograms, recordPrograms } from './release-programs.ts';
import { signatureProgram } from './signature-program.ts';

const folder = new ProgramFolder();
const next = mkdtempSync(join(tmpdir(), 'next-'));
afterAll(() => {
  folder.remove();
  rmSync(next, { recursive: true });
});

it('the programs of each release compile, and so do those that the next would record', async () => {
  recordPrograms(next);
  const programs = [...releases.map(({ number }) => recordOf(number)), next].map(readPrograms);
  for (const ofRelease of programs) expect(ofRelease.length).toBeGreaterThan(5);
  expect(await folder.compile(programs.flat())).toBe('');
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
