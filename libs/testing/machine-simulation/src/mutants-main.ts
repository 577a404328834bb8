// The command `nx run simulation:machine-mutants`. The README describes its flags.
import { availableParallelism } from 'node:os';
import { hunt } from './mutants/hunt/hunt.ts';
import type { Finding } from './mutants/hunt/hunt.ts';
import { parseHuntOptions } from './mutants/hunt/options.ts';
import { replacementsOf } from './mutants/hunt/replacements.ts';
import { SeedThread } from './mutants/hunt/seed-thread.ts';

const options = parseHuntOptions(process.argv.slice(2), availableParallelism());
const { mutants, unproven, only } = options;
const pending = mutants.values();
let survivors = 0;

function describe(finding: Finding | null): string {
  if (finding === null) return 'SURVIVED';
  const [promise = ''] = finding.violation.split('\n');
  return `seed ${finding.seed}, attempt ${finding.attempts}: ${promise.slice(0, 200)}`;
}

async function work(): Promise<void> {
  const original = new SeedThread({ replacements: {}, only });
  for (const mutant of pending) {
    const mutated = new SeedThread({ replacements: replacementsOf(mutant), only });
    const finding = await hunt(
      options.seedsFor(mutant),
      (seed) => mutated.run(seed),
      (seed) => original.run(seed),
    );
    await mutated.close();
    if (finding === null) survivors++;
    console.log(`${mutant.name}: ${describe(finding)}`);
  }
  await original.close();
}

await Promise.all(Array.from({ length: options.workers }, work));
for (const { name } of unproven) console.log(`${name}: not hunted, because no seed is known`);
console.log(`mutants=${mutants.length} survivors=${survivors} unproven=${unproven.length}`);
process.exitCode = survivors === 0 ? 0 : 1;
