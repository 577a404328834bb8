import { expect, it } from '@jest/globals';
import * as calls from '../replica/scenarios/calls.ts';
import * as machines from '../replica/scenarios/machines.ts';
import * as recovery from '../replica/scenarios/recovery.ts';
import { playReplicaScenario, runReplicaSeed } from './run-replica.ts';

it.each(Object.entries({ ...calls, ...machines, ...recovery }))(
  'replicas keep their promises in the scenario %s',
  async (_, play) => expect(await playReplicaScenario(play)).toBeNull(),
);

it('gives replicas the same trace for the same seed', async () => {
  const traceOf = async (seed: number) => {
    const lines: string[] = [];
    const { violation } = await runReplicaSeed(seed, { onLine: (line) => lines.push(line) });
    expect(violation).toBeNull();
    return lines;
  };
  const first = await traceOf(1);
  expect(await traceOf(2)).not.toEqual(first);
  expect(await traceOf(1)).toEqual(first);
});
