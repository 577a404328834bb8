import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { previousRelease } from '@kiwi/rpc';
import { ProgramFolder } from '../docs/program-folder.ts';
import { recordOf } from './release-list.ts';
import { readPrograms, recordPrograms } from './release-programs.ts';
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
});
