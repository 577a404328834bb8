import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import type { PauseKind } from '../../time/event-loop.ts';
import { Violation } from '../../violation.ts';
import type { Fault } from '../fault.ts';
import { drawMinority, drawProcess, freeMachines } from './victims.ts';

export const kill: Fault = {
  name: 'kill',
  weight: 2,
  inflict: (stage) => takeDownOne(stage, (machine) => machine.kill()),
};

export const powerLoss: Fault = {
  name: 'power-loss',
  inflict: (stage) => takeDownOne(stage, (machine) => machine.losePower()),
};

export const gracefulStop: Fault = {
  name: 'graceful-stop',
  inflict: (stage) => takeDownOne(stage, (machine) => machine.stop()),
};

/** All machines lose power at the same moment, and return one by one. */
export const blackout: Fault = {
  name: 'blackout',
  async inflict(stage) {
    const outages = freeMachines(stage).map((one) => takeDown(stage, one, () => one.losePower()));
    await Promise.all(outages);
  },
};

/** One process of a machine dies, and its supervisor starts it again. */
export const shardKill: Fault = {
  name: 'shard-kill',
  weight: 4,
  suits: mayHaveShards,
  async inflict(stage) {
    const process = drawProcess(stage);
    if (process === null) return;
    stage.note(process.name, 'is killed alone');
    process.loop.end();
  },
};

async function takeDownOne(stage: Stage, end: (machine: Machine) => unknown): Promise<void> {
  const machine = drawProcess(stage)?.machine;
  if (machine !== undefined) await takeDown(stage, machine, () => end(machine));
}

function takeDown(stage: Stage, machine: Machine, end: () => unknown): Promise<void> {
  return reserving([machine], async () => {
    await end();
    await stage.scheduler.sleep(stage.random.chance(0.3) ? 0 : stage.drawDuration());
    machine.start();
  });
}

/** An operator restarts one machine after the other, often while a member is down. */
export const rollingRestart: Fault = {
  name: 'rolling-restart',
  inflict(stage) {
    const { random, scheduler, plan } = stage;
    const down = random.chance(0.6) ? drawMinority(stage).slice(0, 1) : [];
    return reserving(down, async () => {
      for (const machine of down) machine.kill();
      for (const machine of random.shuffled(freeMachines(stage))) {
        if (!freeMachines(stage).includes(machine)) continue;
        await reserving([machine], async () => {
          await machine.stop();
          machine.start();
        });
        await scheduler.sleep(random.between(0, plan.electionTimeoutMaxMs));
      }
      for (const machine of down) machine.start();
    });
  },
};

/** A link within a machine fails after 20 s of silence. */
const longPauseMs = { min: 19_000, max: 35_000 };
/** What docs/operating/recovery.md promises. */
const replacedMs = 30_000;
const pollMs = 100;

/** One process stands still, as under SIGSTOP or in swap. Its clocks go on. */
export const processPause: Fault = {
  name: 'process-pause',
  weight: 3,
  async inflict(stage) {
    const process = drawProcess(stage);
    if (process !== null) await hold(stage, [process], stage.drawDuration());
  },
};

/**
 * A process computes for so long that even the others of its machine give up on it. Its supervisor
 * must not.
 */
export const longPause: Fault = {
  name: 'long-pause',
  weight: 12,
  suits: (plan) => mayHaveShards(plan) && plan.longestMs >= longPauseMs.max,
  async inflict(stage) {
    const process = drawProcess(stage);
    const pauseMs = stage.random.between(longPauseMs.min, longPauseMs.max);
    if (process !== null) await hold(stage, [process], pauseMs, 'computing');
  },
};

/** The process of a shard stands still for good, until its supervisor replaces it. */
export const processHang: Fault = {
  name: 'process-hang',
  weight: 2,
  suits: mayHaveShards,
  async inflict(stage) {
    const process = drawProcess(stage);
    const supervisor = process?.machine.processes.find(({ shard }) => shard === null);
    if (process === null || supervisor === undefined || process === supervisor) return;
    stage.note(process.name, 'hangs');
    process.loop.pause();
    for (let watchedMs = 0; process.loop.state !== 'ended'; await stage.scheduler.sleep(pollMs)) {
      if (supervisor.loop.state === 'running') watchedMs += pollMs;
      if (watchedMs > replacedMs) throw new Violation('slow is dead', `${process.name} stays`);
    }
  },
};

/** All processes of a machine stand still, as when a virtual machine moves. */
export const machinePause: Fault = {
  name: 'machine-pause',
  suits: mayHaveShards,
  async inflict(stage) {
    const processes = drawProcess(stage)?.machine.processes ?? [];
    await hold(stage, processes, stage.drawDuration());
  },
};

/** A process on a busy host stands still again and again, each time only briefly. */
export const hiccups: Fault = {
  name: 'hiccups',
  async inflict(stage) {
    const { random, scheduler, plan } = stage;
    const process = drawProcess(stage);
    const pauseMs = random.between(1, plan.electionTimeoutMinMs / 2);
    const end = scheduler.now + stage.drawDuration();
    while (process !== null && scheduler.now < end) {
      await hold(stage, [process], pauseMs);
      await scheduler.sleep(random.between(1, 3 * pauseMs + 100));
    }
  },
};

export async function hold(
  stage: Stage,
  processes: SimulatedProcess[],
  ms: number,
  kind: PauseKind = 'stopped',
): Promise<void> {
  const running = processes.filter(({ loop }) => loop.state === 'running');
  for (const { name, loop } of running) {
    stage.note(name, `pauses for ${Math.round(ms)} ms`);
    loop.pause(kind);
  }
  await stage.scheduler.sleep(ms);
  for (const { loop } of running) loop.resume();
}
