import { expect, it } from '@jest/globals';
import { plansOf } from './plans.ts';
import { presets } from './presets/presets.ts';

const plans = (line: string) => plansOf(line.split(' ')).plans;

it.each(Object.keys(presets))('the preset %s is possible', (name) => {
  expect(plans(`--preset=${name}`)).not.toEqual([]);
});

it('options override a preset, and add to its flags', () => {
  const flags = ['--checkpoint-log-bytes=1048576', '--a=1', '--b=2'];
  expect(
    plans('--preset=once --shards=3,2 --seed=9 --keep --server-flag=--a=1 --server-flag=--b=2'),
  ).toMatchObject([
    { workloads: ['once'], shards: [3, 2], seed: 9, keep: true, serverFlags: flags },
  ]);
});

it('the crash preset replaces its clusters, and gives a fifth of its rounds to single nodes', () => {
  const runs = plans('--preset=crash --rounds=40');
  expect(runs.map(({ nodes, rounds }) => `${nodes}:${rounds}`)).toEqual(['3:25', '3:7', '1:8']);
});

it.each([
  ['--round=1', "Unknown option '--round'"],
  ['--rounds=many', '--rounds must be a whole number'],
  ['--faults=fire', '--faults takes kill, stop, pause, partition, crash, not "fire"'],
  ['--queues=resque', '--queues takes plain'],
  ['--workloads=none', '--workloads needs at least one'],
  ['--faults=kill,pause --rounds=1', '--rounds must be at least 2'],
  ['--faults=partition --nodes=1', '--faults=partition needs three nodes'],
  ['--workloads=fill,search', '--workloads=fill fills the nodes, so it takes no other workload'],
  ['--preset=growth --faults=kill', '--during=growth needs nodes that stay up'],
  ['--during=reshard --shards=4', '--during=reshard needs numbers of shards that change'],
])('%s is refused', (line, message) => {
  expect(() => plans(line)).toThrow(message);
});
