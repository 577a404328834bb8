import { expect, it } from '@jest/globals';
import { foundingMap, nextStep, shardOfSlot, withMachine } from './index.ts';

it('runs the example of the README', () => {
  const machine = (id: number) => ({
    ...{ id, host: `10.0.0.${id}`, port: 7379, clientHost: `10.0.0.${id}`, clientPort: 7379 },
    ...{ zone: '', isLeaving: false, version: 0 },
  });
  const map = foundingMap([1, 2, 3].map(machine), 4, 3); // 4 shards with 3 voters each
  expect(shardOfSlot(5000, 4)).toBe(1);
  expect(nextStep(map)).toBeNull();
  expect(nextStep(withMachine(map, machine(4)))).toMatchObject({ type: 'add', member: 4 });
});
