import { describe, expect, it } from '@jest/globals';
import { processHang } from '../faults/processes/crashes-and-pauses.ts';
import type { Machine } from '../machines/machine.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';
import { runScenario } from './run-scenario.ts';

interface Scene extends Stage {
  readonly machine: Machine;
  readonly processOf: (shard: number | null) => SimulatedProcess;
}

/** Plays on one machine with two shards, and returns why its supervisor has killed processes. */
function kills(play: (scene: Scene) => Promise<void>): Promise<unknown[]> {
  return runScenario({ shards: 2, machines: 1 }, async (stage) => {
    const machine = stage.cluster.machines[0] as Machine;
    const processOf = (shard: number | null) =>
      machine.processes.find((one) => one.shard === shard) as SimulatedProcess;
    const reasons: unknown[] = [];
    stage.cluster.onLog(({ event, fields }) => {
      if (event === 'shard_process_hangs') reasons.push(fields['reason']);
    });
    await play({ ...stage, machine, processOf });
    return reasons;
  });
}

describe('a supervisor', () => {
  it('replaces a stopped process, while /healthz names it and then a metric', async () => {
    const reasons = await kills(async (scene) => {
      const { scheduler, processOf } = scene;
      const viewOf = (shard: number) => processOf(shard).server?.components.adminView;
      processOf(1).loop.pause();
      await scheduler.sleep(10_000);
      const reason = 'the process of shard 1 on this machine hangs';
      expect(viewOf(0)?.health()).toEqual({ ok: false, reason });
      await scheduler.sleep(12_000);
      expect(viewOf(0)?.health().ok).toBe(true);
      expect((await viewOf(1)?.metrics())?.text).toMatch(/^kiwi_shard_process_hangs_total\S* 1$/m);
    });
    expect(reasons).toEqual(['stopped']);
  });

  it('does so again and again', async () => {
    let count = 0;
    const reasons = await kills(async (scene) => {
      scene.cluster.onLog(({ event }) => (count += Number(event === 'shard_process_ended')));
      while (count < 3) {
        await processHang.inflict(scene);
        await scene.scheduler.sleep(2_000);
        await untilServing(scene);
      }
    });
    expect(reasons).toEqual(['stopped', 'stopped', 'stopped']);
  });

  it('waits two minutes for a process that computes, and twice as long for the next', async () => {
    const reasons = await kills(async ({ scheduler, processOf }) => {
      for (const limitMs of [120_000, 240_000]) {
        const { loop } = processOf(1);
        loop.pause('computing');
        await scheduler.sleep(limitMs - 1_000);
        expect(processOf(0).server?.components.adminView.health().ok).toBe(true);
        expect(loop.state).toBe('paused');
        await scheduler.sleep(6_000);
        expect(loop.state).toBe('ended');
      }
    });
    expect(reasons).toEqual(['endless', 'endless']);
  });

  it('kills nobody after a pause of its machine, even if it wakes up first', async () => {
    const reasons = await kills(async ({ scheduler, machine, processOf }) => {
      for (const { loop } of machine.processes) loop.pause();
      await scheduler.sleep(3_600_000);
      processOf(null).loop.resume();
      await scheduler.sleep(5_000);
      for (const { loop } of machine.processes) loop.resume();
      await scheduler.sleep(20_000);
    });
    expect(reasons).toEqual([]);
  });

  it('stops although a process hangs', async () => {
    const reasons = await kills(async ({ machine, processOf }) => {
      processOf(0).loop.pause();
      await machine.stop();
    });
    expect(reasons).toEqual(['stopped']);
  });
});
