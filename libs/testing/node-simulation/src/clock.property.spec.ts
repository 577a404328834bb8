import { describe, expect, it } from '@jest/globals';
import type { Keyspace } from '@kiwi/keyspace';
import type { StateMachine } from '@kiwi/raft-core';
import type { Replica } from '@kiwi/replica';
import { isClockEntry } from '@kiwi/state-machine';
import { ClockWorld } from './clock-world.ts';
import type { ClockReport, ClockWorldOptions } from './clock-world.ts';

// Runs the replica, state machine, checkpoints and consensus together in virtual time. Clocks are
// stepped by seconds to a year, nodes crash, and leaders are isolated. `RUNS=300` runs more seeds,
// `SEED=n RUNS=1` repeats one.

const runs = Number(process.env['RUNS'] ?? 2);
const firstSeed = Number(process.env['SEED'] ?? 1);

async function simulate(options: ClockWorldOptions): Promise<ClockReport> {
  const world = new ClockWorld(options);
  await world.run(5).catch((error: unknown) => {
    throw new Error(`seed ${options.seed} with ${options.size} node(s)`, { cause: error });
  });
  return world.report;
}

/** The first violation found in up to 20 seeds. */
async function firstViolation(options: Omit<ClockWorldOptions, 'seed'>): Promise<string> {
  for (let seed = 1; seed <= 20; seed++) {
    const world = new ClockWorld({ ...options, seed });
    const fault = await world.run(5).then(
      () => null,
      (error: Error) => error.message,
    );
    if (fault !== null) return fault;
  }
  return 'none';
}

/** A state machine that sets the log's clock back without deleting the keys that are due by it. */
function forgetful({ stateMachine }: Replica, keyspace: Keyspace): StateMachine {
  return {
    apply: (entries) => {
      for (const entry of entries) {
        const original = { expireDue: keyspace.expireDue, nextDeadline: keyspace.nextDeadline };
        if (isClockEntry(entry.data as Buffer)) {
          Object.assign(keyspace, { expireDue: () => 0, nextDeadline: () => null });
        }
        stateMachine.apply([entry]);
        Object.assign(keyspace, original);
      }
    },
  };
}

describe('a cluster with stepping clocks', () => {
  it.each([1, 2, 3])(
    'never brings an expired key back, and expires keys in time while clocks are right: %i node(s)',
    async (size) => {
      const total = { expired: 0, timed: 0, crashes: 0, installs: 0 };
      for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
        const report = await simulate({ size, seed });
        for (const name of Object.keys(total) as (keyof ClockReport)[]) total[name] += report[name];
      }
      if (process.env['RUNS'] !== undefined) console.log(JSON.stringify(total));
      expect(total.expired).toBeGreaterThan(50);
      expect(total.timed).toBeGreaterThan(20);
      expect(total.crashes).toBeGreaterThan(0);
      if (size > 2) expect(total.installs).toBeGreaterThan(0);
    },
    3_600_000,
  );

  it('expires keys late if the log’s clock is never set back', async () => {
    expect(await firstViolation({ size: 2, logFeatures: [] })).toMatch(/is still there/);
  });

  it('brings expired keys back if the log’s clock is set back and due keys are kept', async () => {
    expect(await firstViolation({ size: 1, stateMachineOf: forgetful })).toMatch(/came back/);
  });
});
