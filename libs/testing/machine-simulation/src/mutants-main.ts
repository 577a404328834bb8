// The command `nx run machine-simulation:mutants`. The README describes its flags.
import { availableParallelism } from 'node:os';
import { setSafetyFlags } from '@kiwi/process-limits';
import { bundle } from './mutants/hunt/bundle.ts';
import { hunt } from './mutants/hunt/hunt.ts';
import { parseHuntOptions } from './mutants/hunt/options.ts';
import { withSwitches } from './mutants/hunt/switches.ts';
import { TrialThread } from './mutants/hunt/trial-thread.ts';
import type { Mutant } from './mutants/mutant.ts';

setSafetyFlags();
const options = parseHuntOptions(process.argv.slice(2), availableParallelism());
const { mutants, only, isTracing, seeds } = options;
const switched = withSwitches(mutants);
const script = await bundle(switched.sources);
const threads = Array.from({ length: options.workers }, () => new TrialThread(script));
const survivors: string[] = [];

const brief = (violation: string): string => violation.replace(/\s+/g, ' ').slice(0, 200);

/** @param finding null if the mutant has not been caught */
function report({ name }: Mutant, finding: string | null, otherwise = 'SURVIVED'): void {
  if (finding === null) survivors.push(name);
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
  const trial = { scenarioOf: name, isTracing };
  const isShared = code === null || switched.mutants.has(code);
  let verdict = isShared ? await thread.runShared(code, trial) : { violation: null, trace: [] };
  // A switch comes too late for a function that runs while the script loads.
  if (code !== null && verdict.violation === null) verdict = await thread.runSeparate(code, trial);
  if (isTracing) console.log(`${code?.name ?? 'The real code'}:\n${verdict.trace.join('\n')}`);
  return verdict.violation;
}

/** Each scenario must fail with each mutant that names it, and pass on the real code. */
function playScenarios(): Promise<void> {
  const oneForEach = new Map(mutants.map((mutant) => [mutant.scenario, mutant]));
  return inThreads([...oneForEach.values()], async (thread, one) => {
    const findings = new Map<Mutant, string | null>();
    for (const mutant of mutants.filter(({ scenario }) => scenario === one.scenario)) {
      findings.set(mutant, await play(thread, mutant, mutant));
    }
    // This comes last, so that it fails too if an earlier mutant has spoiled the shared script.
    const violation = await play(thread, one, null);
    for (const [mutant, finding] of findings) {
      if (violation === null) report(mutant, finding);
      else report(mutant, null, `ITS SCENARIO FAILS ON THE REAL CODE: ${brief(violation)}`);
    }
  });
}

function searchSeeds(candidates: readonly number[]): Promise<void> {
  return inThreads(mutants, async (thread, mutant) => {
    const found = await hunt(
      candidates,
      async (seed) => (await thread.runSeparate(mutant, { seed, ...only })).violation,
      async (seed) => (await thread.runShared(null, { seed, ...only })).violation,
    );
    report(mutant, found && `seed ${found.seed}, attempt ${found.attempts}: ${found.violation}`);
  });
}

await (seeds === null ? playScenarios() : searchSeeds(seeds));
await Promise.all(threads.map((thread) => thread.close()));
console.log(`mutants=${mutants.length} survivors=${survivors.length}`, ...survivors);
process.exitCode = survivors.length === 0 ? 0 : 1;
