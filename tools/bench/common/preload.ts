import { fill } from './command-load.ts';
import { frame, keyOf } from './commands.ts';

/**
 * Writes every key that redis-benchmark may read (from `key:000000000000` on), so that each GET
 * finds a value. redis-benchmark itself picks keys at random and would omit a third.
 */
export async function preload({
  port,
  keys,
  valueBytes,
}: {
  port: number;
  keys: number;
  valueBytes: number;
}) {
  const value = 'x'.repeat(valueBytes);
  await fill({ port, to: keys, framesOf: (n) => [frame('SET', keyOf(n), value)] });
}
