import type { RaftCore } from '@kiwi/raft-core';
import type { Invariant } from '../check/violation-error.ts';
import { runSeed } from '../swarm/run-seed.ts';

export interface Hunt {
  readonly first: number;
  readonly seedsMax: number;
  readonly events: number;
  /** The hunt ends after finding the bug this many times. */
  readonly kills: number;
  /** As in `SeedOptions`. */
  readonly aged?: boolean;
}

export interface HuntResult {
  /** The number of seeds it took each time to find the bug. Empty if the mutant survived. */
  readonly seedsNeeded: readonly number[];
  /** The broken rules. */
  readonly invariants: readonly Invariant[];
}

/** Runs seeds with a core built from mutated source until the bug is found. */
export async function huntBySeeds(module: URL, hunt: Hunt): Promise<HuntResult> {
  const loaded = (await import(module.href)) as { readonly RaftCore: typeof RaftCore };
  const seedsNeeded: number[] = [];
  const invariants = new Set<Invariant>();
  let needed = 0;
  for (let seed = hunt.first; seed < hunt.first + hunt.seedsMax; seed += 1) {
    needed += 1;
    const { violation } = runSeed({
      seed,
      events: hunt.events,
      aged: hunt.aged,
      coreFactory: (config, stored, random) => loaded.RaftCore.restore(config, stored, random),
    });
    if (violation === null) continue;
    invariants.add(violation.invariant);
    seedsNeeded.push(needed);
    needed = 0;
    if (seedsNeeded.length === hunt.kills) break;
  }
  return { seedsNeeded, invariants: [...invariants] };
}
