// The command `nx run simulation:machine-mutants`. The README describes its flags.
import { availableParallelism } from 'node:os';
import { Bundler } from './mutants/hunt/bundle.ts';
import { hunt } from './mutants/hunt/hunt.ts';
import { parseHuntOptions } from './mutants/hunt/options.ts';
import { TrialThread } from './mutants/hunt/trial-thread.ts';
import type { Mutant } from './mutants/mutant.ts';

const options = parseHuntOptions(process.argv.slice(2), availableParallelism());
const { mutants, only, isTracing, seeds } = options;
const bundler = new Bundler(mutants);
const threads = Array.from({ length: options.workers }, () => new TrialThread(bundler));
let survivors = 0;

const brief = (violation: string): string => violation.replace(/\s+/g, ' ').slice(0, 200);

/** @param finding null if the mutant has not been caught */
function report({ name }: Mutant, finding: string | null, otherwise = 'SURVIVED'): void {
  if (finding === null) survivors++;
  console.log(`${name}: ${finding === null ? otherwise : brief(finding)}`);
}

async function inThreads(
  items: readonly Mutant[],
  work: (thread: TrialThread, mutant: Mutant) => Promise<void>,
): Promise<void> {
  const pending = items.values();
  await Promise.all(
    threads.map(async (thread) => {
      for (const mutant of pending) await work(thread, mutant);
    }),
  );
}

async function play(thread: TrialThread, { name }: Mutant, code: Mutant | null) {
  const { violation, trace } = await thread.run(code, { scenarioOf: name, isTracing });
  if (isTracing) console.log(`${code?.name ?? 'The real code'}:\n${trace.join('\n')}`);
  return violation;
}

/** Each scenario must pass on the real code, and fail with each mutant that names it. */
async function playScenarios(): Promise<void> {
  const oneForEach = new Map(mutants.map((mutant) => [mutant.scenario, mutant]));
  const ofRealCode = new Map<Mutant['scenario'], string | null>();
  await inThreads([...oneForEach.values()], async (thread, mutant) => {
    ofRealCode.set(mutant.scenario, await play(thread, mutant, null));
  });
  await inThreads(mutants, async (thread, mutant) => {
    const violation = ofRealCode.get(mutant.scenario);
    if (violation === null) report(mutant, await play(thread, mutant, mutant));
    else report(mutant, null, `ITS SCENARIO FAILS ON THE REAL CODE: ${brief(violation ?? '')}`);
  });
}

function searchSeeds(candidates: readonly number[]): Promise<void> {
  return inThreads(mutants, async (thread, mutant) => {
    const runOn = (code: Mutant | null) => async (seed: number) =>
      (await thread.run(code, { seed, ...only })).violation;
    const found = await hunt(candidates, runOn(mutant), runOn(null));
    report(mutant, found && `seed ${found.seed}, attempt ${found.attempts}: ${found.violation}`);
  });
}

await (seeds === null ? playScenarios() : searchSeeds(seeds));
await Promise.all(threads.map((thread) => thread.close()));
console.log(`mutants=${mutants.length} survivors=${survivors}`);
process.exitCode = survivors === 0 ? 0 : 1;
