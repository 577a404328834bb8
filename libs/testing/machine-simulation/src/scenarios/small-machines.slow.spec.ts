import { describe, expect, it } from '@jest/globals';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import { AdminClient } from '../operator/admin-client.ts';
import { Operator } from '../operator/operator.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually, untilServing } from '../stage/waiting.ts';
import { shortLog } from './cast.ts';
import { reshard, setProcesses } from './resharding-cast.ts';
import { runScenario } from './run-scenario.ts';

const mebibyte = 2 ** 20;
/** By number of shards: a machine on which each has about 3 MiB for keys. */
const smallBytes = { 1: 195 * mebibyte, 2: 518 * mebibyte };
const bothSizes = /would have \d+ MiB of memory for data, and needs \d+ MiB/;

const firstOf = ({ cluster }: Stage) => cluster.machines[0] as Machine;
const rolesOf = ({ cluster }: Stage) =>
  cluster.leaderOf(0)?.server?.components.raft.membership.members.map(({ role }) => role);

function send(stage: Stage, ...command: string[]): Promise<string> {
  return withClient(stage, 'client', { address: firstOf(stage).address }, async (client) =>
    JSON.stringify((await client.send(command, { expected: /^OOM/ })).outcome),
  );
}

async function store(stage: Stage, mebibytes: number): Promise<void> {
  for (let i = 0; i < mebibytes; i++) await send(stage, 'SET', `{b}${i}`, 'x'.repeat(mebibyte));
  await stage.scheduler.sleep(1_500);
}

function post(stage: Stage, path: string, fields: object = {}) {
  return new AdminClient(stage).request(firstOf(stage).address, 'POST', path, fields);
}

async function newMachine(stage: Stage, memoryBytes: number, settings = {}): Promise<Machine> {
  const machine = stage.cluster.add({ 'cluster-join': '', ...settings });
  machine.memoryBytes = memoryBytes;
  machine.start();
  await stage.scheduler.sleep(2_000);
  return machine;
}

function onOneMachine(
  shards: number,
  bytes: number,
  play: (stage: Stage) => Promise<void>,
  settings = {},
) {
  return () =>
    runScenario({ machines: 1, shards, startsMachines: true, settings }, async (stage) => {
      firstOf(stage).memoryBytes = bytes;
      firstOf(stage).start();
      await untilServing(stage);
      await stage.scheduler.sleep(1_000);
      await play(stage);
    });
}

describe.each([1, 2] as const)('a cluster of %i shards', (shards) => {
  const small = smallBytes[shards];

  it(
    'refuses a machine that is too small, unless it has a budget',
    onOneMachine(shards, 2 ** 31, async (stage) => {
      await store(stage, 6);
      const events: string[] = [];
      stage.cluster.onLog(({ event }) => events.push(event));
      const { address } = await newMachine(stage, small, {
        'cluster-join': firstOf(stage).address,
      });
      expect(events).toContain('join_failed');
      expect((await post(stage, '/cluster/join', { address })).text).toMatch(bothSizes);
      expect(rolesOf(stage)).toEqual(['voter']);
      const onDisk = await newMachine(stage, small, { 'storage-memory-bytes': 0 });
      expect((await post(stage, '/cluster/join', { address: onDisk.address })).kind).toBe('done');
    }),
  );

  it(
    'does not send deleted keys to a machine that is too small for them',
    onOneMachine(
      shards,
      2 ** 31,
      async (stage) => {
        await store(stage, 6);
        await send(stage, 'SAVE');
        await send(stage, 'FLUSHALL');
        await store(stage, 1);
        const machine = await newMachine(stage, small);
        expect((await post(stage, '/cluster/join', { address: machine.address })).kind).toBe(
          'done',
        );
        await new Operator(stage).settle();
        expect(rolesOf(stage)).toEqual(['voter', 'voter']);
        const received = machine.processes.map(
          (one) => one.server?.components.persistence.checkpointBytes ?? 0,
        );
        expect(Math.max(...received) / mebibyte).toBeCloseTo(1);
      },
      shortLog,
    ),
  );

  it.each(['noeviction', 'allkeys-lru'])(
    'at its limit restarts, and takes an equal machine, with %s',
    (policy) =>
      onOneMachine(shards, small, async (stage) => {
        await send(stage, 'CONFIG', 'SET', 'maxmemory-policy', policy);
        await store(stage, 14);
        expect(await send(stage, 'DBSIZE')).not.toContain('14');
        const { address } = await newMachine(stage, small);
        expect((await post(stage, '/cluster/join', { address })).kind).toBe('done');
        await new Operator(stage).settle();
        expect(rolesOf(stage)).toEqual(['voter', 'voter']);
        await firstOf(stage).stop();
        firstOf(stage).start();
        await untilServing(stage);
      })(),
  );

  it(
    'promotes a member that the data have outgrown only when they fit again',
    onOneMachine(shards, 2 ** 31, async (stage) => {
      const machine = await newMachine(stage, small);
      // Only a slow disk keeps it from being promoted at once.
      if (shards === 1) machine.disk.stall(4_000);
      expect((await post(stage, '/cluster/join', { address: machine.address })).kind).toBe('done');
      // With shards, a machine needs its disk before it can become a learner.
      while (rolesOf(stage)?.length !== 2) await stage.scheduler.sleep(1);
      if (shards > 1) machine.disk.stall(4_000);
      await stage.scheduler.sleep(1_000);
      await store(stage, 6);
      await stage.scheduler.sleep(8_000);
      const promotion = { addVoters: [], addLearners: [], promote: [2], demote: [], remove: [] };
      const admin = stage.cluster.leaderOf(0)?.server?.components.clusterAdmin;
      if (shards > 1) expect((await post(stage, '/cluster/rebalance')).text).toMatch(bothSizes);
      else
        await expect(admin?.execute({ type: 'changeMembership', ...promotion })).rejects.toThrow(
          bothSizes,
        );
      expect(rolesOf(stage)).toEqual(['voter', 'learner']);
      if (shards > 1) {
        const { shard } =
          machine.processes.find((one) => one.shard === 0)?.server?.components ?? {};
        expect(shard?.readiness()?.reason).toMatch(bothSizes);
      }
      await send(stage, 'FLUSHALL');
      await new Operator(stage).untilCopiedTo(machine);
      await new Operator(stage).settle();
      expect(rolesOf(stage)).toEqual(['voter', 'voter']);
    }),
  );

  it(
    'neither advises nor accepts a start with more processes than fit',
    onOneMachine(shards, (shards === 1 ? 518 : 711) * mebibyte, async (stage) => {
      const machine = firstOf(stage);
      const dryRun = async () =>
        (await post(stage, '/cluster/reshard', { shards: shards + 1, dry_run: true })).text;
      expect(await dryRun()).toMatch(/which leaves (94|139) MiB of memory for data/);
      await store(stage, 6);
      expect(await dryRun()).toMatch(bothSizes);

      let refusal = '';
      machine.kill();
      const intolerant = machine.tolerateExits((error) =>
        bothSizes.test((refusal = String(error))),
      );
      machine.settings['cluster-shards'] = shards + 1;
      machine.start();
      await eventually(stage, () => (refusal === '' ? 'it runs' : null));
      expect(refusal).toContain(`it still starts with cluster.shards = ${shards}`);
      machine.kill();
      intolerant();

      machine.memoryBytes += 8 * mebibyte;
      machine.start();
      await untilServing(stage);
      await stage.scheduler.sleep(3_000);
      await reshard(stage, shards + 1);
      expect(await send(stage, 'SET', 'b', '1')).toContain('OK');
    }),
  );
});

it(
  'a resharding within a machine that has filled up is refused',
  onOneMachine(1, smallBytes[2], async (stage) => {
    await setProcesses(stage, 2);
    await store(stage, 24);
    await send(stage, 'SET', 'a', 'moves');
    const { kind, text } = await post(stage, '/cluster/reshard', { shards: 2, force: true });
    expect([kind, text]).toEqual([
      'refused',
      expect.stringContaining('Machine 1 has 0B left of memory'),
    ]);
  }),
);
