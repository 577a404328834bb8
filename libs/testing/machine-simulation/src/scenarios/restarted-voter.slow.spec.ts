import { afterEach, expect, it, jest } from '@jest/globals';
import type { Stage } from '../stage/stage.ts';
import { eventually } from '../stage/waiting.ts';
import { castOf, clientAt, keyOf } from './cast.ts';
import { runScenario } from './run-scenario.ts';

afterEach(() => void jest.restoreAllMocks());

/** Computing takes no virtual time, so this gives each entry a duration in all later processes. */
function slowDownApply({ cluster, scheduler }: Stage, entryMs: number): void {
  const gates = cluster.processes.flatMap(
    ({ server }) => server?.components.coordinator.stateMachine.diskGate ?? [],
  );
  type Gate = (typeof gates)[number];
  const rested = new Set<Gate>();
  const prototype = Object.getPrototypeOf(gates[0]) as Gate;
  jest.spyOn(prototype, 'readyFor').mockImplementation(function (this: Gate, entries) {
    if (gates.includes(this)) return entries.length;
    return rested.delete(this) ? 1 : scheduler.sleep(entryMs).then(() => rested.add(this));
  });
}

it('a restarted voter takes no clients until it has applied what arrived during its replay', () =>
  runScenario({ shards: 2 }, async (stage) => {
    const { leader, follower } = await castOf(stage);
    const { machine } = follower;
    const member = () => machine.processes.find(({ shard }) => shard === 0);
    const writer = await clientAt(stage, leader);
    for (let i = 0; i < 100; i++) await writer.demand(['INCR', keyOf(0)]);
    machine.kill();
    for (let i = 0; i < 200; i++) await writer.demand(['INCR', keyOf(0)]);

    slowDownApply(stage, 20);
    machine.start();
    await eventually(stage, () =>
      member()?.server?.components.redis.context.shards?.isServing ? null : 'it does not serve',
    );
    const reader = await clientAt(stage, follower);
    const askedMs = stage.scheduler.now;
    expect(await reader.demand(['GET', keyOf(0)])).toBe('300');
    expect(stage.scheduler.now - askedMs).toBeLessThan(200);
  }));
