import { describe, expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';
import { runScenario } from './run-scenario.ts';

const setting = 'cluster-pinned-databases';

/** With two shards, each of them has the slot of one of these keys. */
const keys = ['a', 'b'];

/** Whether any port of the machine takes a write to database 1. */
async function takesWrites(stage: Stage, { addresses }: Machine): Promise<boolean> {
  const outcomes: string[] = [];
  for (const address of addresses) {
    await withClient(stage, 'writer', { address, patienceMs: 2_000 }, async (client) => {
      const commands = [['SELECT', '1'], ...keys.map((key) => ['INCR', key])];
      const [, ...writes] = await client.pipeline(commands, { expected: /^NOAUTH|^NOPERM/ });
      for (const { outcome } of writes)
        outcomes.push(outcome.kind === 'reply' ? typeof outcome.value : outcome.kind);
    });
  }
  return outcomes.includes('number');
}

/** The number of keys in database 1 of each shard. */
function keysByShard({ cluster }: Stage): unknown[] {
  return [0, 1].map(
    (shard) => cluster.leaderOf(shard)?.server?.components.keyspace.databases[1]?.size,
  );
}

/** Collects the reasons for which the machine is refused or ends. */
function complaintsOf(stage: Stage, machine: Machine): string[] {
  const complaints: string[] = [];
  machine.tolerateExits((error) => complaints.push((error as Error).message) > 0);
  stage.cluster.onLog(({ event, fields }) => {
    if (event === 'pinned_databases_differ') complaints.push(String(fields['reason']));
  });
  return complaints;
}

describe.each([
  { list: '1', wrong: '', placed: [2, 0] },
  { list: '', wrong: '1', placed: [1, 1] },
])('a machine that pins [$wrong] in a cluster that pins [$list]', ({ list, wrong, placed }) => {
  const options = { shards: 2, settings: { [setting]: list } };

  /** Starts the machine with the wrong list, and then with the right one. */
  async function failsUntilCorrected(stage: Stage, machine: Machine): Promise<void> {
    const complaints = complaintsOf(stage, machine);
    machine.settings[setting] = wrong;
    machine.start();
    for (let i = 0; i < 10; i++) {
      // The other founders start later, so this one is the first to ask for votes.
      if (i === 3) for (const one of stage.cluster.machines) one.start();
      await stage.scheduler.sleep(700);
      expect(await takesWrites(stage, machine)).toBe(false);
    }
    expect(complaints).toContainEqual(expect.stringContaining(`pinned_databases = [${list}]`));
    machine.kill();
    machine.settings[setting] = list;
    machine.start();
    await untilServing(stage);
    await stage.scheduler.sleep(1_000);
    expect(await takesWrites(stage, machine)).toBe(true);
    expect(keysByShard(stage)).toEqual(placed);
  }

  it('does not decide the founding', () =>
    runScenario({ ...options, startsMachines: true }, (stage) =>
      failsUntilCorrected(stage, stage.cluster.machines[0] as Machine),
    ));

  it('cannot join', () =>
    runScenario(options, (stage) => failsUntilCorrected(stage, stage.cluster.add())));

  it('does not start on the data of that cluster', () =>
    runScenario(options, async (stage) => {
      const machine = stage.cluster.machines[0] as Machine;
      await stage.scheduler.sleep(1_000);
      await machine.stop();
      await failsUntilCorrected(stage, machine);
    }));
});
