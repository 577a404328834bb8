import { expect, it } from '@jest/globals';
import { Intake } from './intake.ts';
import { decodeBatch, encodeBatch } from './state/batch.ts';

const content = { session: 's', madeAt: 0, commands: [Uint8Array.of(1)], names: [null] };

function leader() {
  const log = { numbers: [] as number[], hasRoom: true };
  const intake = new Intake(
    (data) => log.hasRoom && log.numbers.push(decodeBatch(data).number) > 0,
  );
  const send = (number: number, firstAwaited = 1, term = 1) =>
    intake.receive('b', encodeBatch({ ...content, number }, firstAwaited), term);
  return { log, intake, send };
}

it('appends each batch once in a term, and in order', () => {
  const { log, send } = leader();
  for (const number of [2, 1, 3, 1, 2, 3, 2]) send(number);
  send(3, 3, 2);
  expect(log.numbers).toEqual([1, 2, 3, 3]);
});

it('takes a batch that found no room before, or whose predecessor was given up', () => {
  const { log, send } = leader();
  for (log.hasRoom of [false, true]) send(1);
  send(3, 2);
  expect(log.numbers).toEqual([1]);
  send(3, 3);
  expect(log.numbers).toEqual([1, 3]);
});

it('keeps a damaged batch out of the log', () => {
  const { log, intake } = leader();
  const data = encodeBatch({ ...content, number: 1 }, 1);
  for (let end = 0; end < data.length; end++) {
    expect(() => intake.receive('b', data.subarray(0, end), 1)).toThrow();
  }
  expect(log.numbers).toEqual([]);
});
