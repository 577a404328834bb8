import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { describeCounts, exitAtSignals, programArguments } from './harness/command-line.ts';
import { writeInputs } from './virtual-machine/machine/inputs-disk.ts';
import { boot } from './virtual-machine/machine/qemu.ts';
import { buildSystem } from './virtual-machine/machine/system-disk.ts';
import { compose } from './virtual-machine/steps/compose.ts';
import { cpuQuota } from './virtual-machine/steps/cpu-quota.ts';
import { buildImages } from './virtual-machine/steps/images.ts';
import { kubernetes } from './virtual-machine/steps/kubernetes.ts';
import { memoryLimit } from './virtual-machine/steps/memory-limit.ts';
import { mountedFile } from './virtual-machine/steps/mounted-file.ts';
import { systemd } from './virtual-machine/steps/systemd.ts';

/** Kubernetes is last, because it stops Docker. */
const steps = {
  images: buildImages,
  'mounted-file': mountedFile,
  systemd,
  compose,
  'cpu-quota': cpuQuota,
  'memory-limit': memoryLimit,
  kubernetes,
};

// The README of this project explains the steps.
const { values } = parseArgs({ args: programArguments(), options: { steps: { type: 'string' } } });
const known = Object.keys(steps);
const chosen = values.steps?.split(',') ?? known;
const unknown = chosen.find((name) => !known.includes(name));
if (unknown !== undefined) {
  throw new RangeError(`--steps takes ${known.join(', ')}, and not "${unknown}"`);
}
if (chosen.some((name) => name !== 'systemd')) chosen.push('images');

const folder = mkdtempSync(join(tmpdir(), 'kiwi-guest-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
exitAtSignals();

const system = buildSystem();
const guest = await boot(system, writeInputs(system, folder), folder);
let passed = 0;
for (const [name, step] of Object.entries(steps).filter(([one]) => chosen.includes(one))) {
  const startMs = performance.now();
  try {
    await step(guest);
  } catch (error) {
    console.log((await guest.attempt('journalctl --lines=60 --no-pager')).output);
    console.log(`failed ${name}:`, error);
    process.exit(1);
  }
  passed++;
  console.log(`passed ${name} in ${Math.round((performance.now() - startMs) / 1000)} s`);
}
process.stdout.write(`${describeCounts({ passed })}\n`, () => process.exit(0));
