import { plainReply } from '@kiwi/resp-protocol/testing';
import { withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

/** So small that checkpoints and compactions happen within a second of `writeSample`. */
export const smallLimits = ['--checkpoint-log-bytes=20000', '--checkpoint-trailing-bytes=2000'];

/** Number of keys that `writeSample` writes, and of fields in its hash. */
export const sampleSize = 600;

/** Writes keys and a hash with names that begin with `prefix`. */
export async function writeSample(node: KiwiProcess, prefix: string): Promise<void> {
  return withClient(node, async (client) => {
    // In several pieces, so that there are enough entries for several checkpoints.
    for (let from = 0; from < sampleSize; from += 50) {
      const numbers = Array.from({ length: 50 }, (_, i) => from + i);
      await Promise.all([
        ...numbers.map((i) => client.command('SET', `${prefix}${i}`, `v${i}`)),
        ...numbers.map((i) => client.command('HSET', `${prefix}hash`, `f${i}`, '1')),
      ]);
    }
  });
}

/**
 * Number of keys for which this node returns the written value. -1 when fields of the hash are
 * missing.
 */
export async function heldOfSample(node: KiwiProcess, prefix: string): Promise<number> {
  return withClient(node, async (client) => {
    const keys = Array.from({ length: sampleSize }, (_, i) => `${prefix}${i}`);
    const replies = await Promise.all(keys.map((key) => client.command('GET', key)));
    const count = replies.filter((reply, i) => plainReply(reply) === `v${i}`).length;
    const fields = plainReply(await client.command('HLEN', `${prefix}hash`));
    return fields === sampleSize ? count : -1;
  });
}
