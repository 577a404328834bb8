import type { Command } from '../../clients/call.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';

const hourMs = '3600000';

/** Each kind of value, with the state beside its elements that a move could forget. */
const kinds: readonly ((key: string, elements: readonly string[]) => Command[])[] = [
  (key, all) => [['SET', key, all.join()]],
  (key, all) => [['SET', key, all.join(), 'PX', hourMs]],
  (key, all) => [['RPUSH', key, ...all]],
  (key, all) => [['SADD', key, ...all]],
  (key, all) => [['ZADD', key, ...all.flatMap((one, i) => [String(i / 3), one])]],
  (key, all) => [
    ['HSET', key, ...all.flatMap((one) => [one, one])],
    ['HPEXPIRE', key, hourMs, 'FIELDS', '1', all[0] as string],
  ],
  (key, all) => [['JSON.SET', key, '$', JSON.stringify({ all })]],
  (key, all) => [['BF.MADD', key, ...all]],
  (key, all) => [
    ['XGROUP', 'CREATE', key, 'group', '0', 'MKSTREAM'],
    ...all.slice(0, 5).map((one) => ['XADD', key, '*', 'field', one]),
    ['XREADGROUP', 'GROUP', 'group', 'consumer', 'COUNT', '2', 'STREAMS', key, '>'],
  ],
];

/**
 * Writes keys into slots all over the range, so that a change needs many moves. Nobody reads them,
 * because the digests of each move cover them.
 */
export function addBallast(stage: Stage): Promise<void> {
  const { random } = stage;
  const commands = Array.from({ length: random.pick([10, 25, 50]) }, (_, i) => {
    const length = random.pick([1, 1, 1, 3, 3, 10, 10, 40, 200]);
    const elements = Array.from({ length }, (_, n) => `element-${n}`.padEnd(24, '.'));
    return random.pick(kinds)(`ballast:{${random.below(40)}}${i}`, elements);
  });
  return withClient(stage, 'ballast', {}, async (client) => {
    await client.pipeline(commands.flat(), { expected: /^NOGROUP / });
  });
}
