import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { calmFlags, sleep, waitUntil } from '@kiwi/test-cluster';
import { inSoak } from '@kiwi/test-needs';
import { PartitionedCluster } from './partitioned-cluster.ts';

/** Only the soak measures the outage, with the default timeouts. */
const isTimed = inSoak(true, false);
const electionTimeoutMaxMs = isTimed ? 2000 : 3500;
const ids = [1, 2, 3];

/**
 * Writes through several nodes, and records the longest time without an acknowledgement from any of
 * them.
 */
class Writers {
  longestMs = 0;
  acknowledged = 0;
  #lastMs = performance.now();
  #stopped = false;
  readonly #done: Promise<unknown>;

  constructor(cluster: PartitionedCluster, through: readonly number[]) {
    this.#done = Promise.all(through.map((id) => this.#write(cluster.node(id).port)));
  }

  async goOn(): Promise<void> {
    const before = this.acknowledged;
    await waitUntil('writes are acknowledged', () => this.acknowledged > before + 20);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
    this.#note();
  }

  async #write(port: number): Promise<void> {
    const client = await RespClient.connect({ port });
    while (!this.#stopped) {
      const reply = await client.command('INCR', `counter ${port}`);
      if (reply.type === 'error') continue;
      this.#note();
      this.acknowledged++;
      await sleep(5);
    }
    await client.close();
  }

  #note(): void {
    const now = performance.now();
    this.longestMs = Math.max(this.longestMs, now - this.#lastMs);
    this.#lastMs = now;
  }
}

describe('three processes of which one can send but not hear, or hear but not send,', () => {
  let cluster: PartitionedCluster;
  beforeAll(async () => {
    cluster = await PartitionedCluster.start(3, isTimed ? [] : calmFlags);
  });
  afterAll(() => cluster.destroy());

  for (const what of ['deaf', 'mute'] as const) {
    for (const who of ['leader', 'follower'] as const) {
      it(`serve through the others${isTimed ? ' within two election timeouts' : ''}: a ${what} ${who}`, async () => {
        const leader = await cluster.leader();
        const faulty = who === 'leader' ? leader : ids.find((id) => id !== leader);
        if (faulty === undefined) throw new Error('there is no follower');
        const healthy = ids.filter((id) => id !== faulty);
        const writers = new Writers(cluster, healthy);
        await writers.goOn();
        if (what === 'deaf') cluster.deafen(faulty);
        else cluster.mute(faulty);
        const followed = () =>
          Promise.all(healthy.map(async (id) => (await cluster.node(id).status()).leader_id));
        // A follower must have had the time to campaign.
        if (isTimed || who === 'follower') await sleep((isTimed ? 3 : 1.5) * electionTimeoutMaxMs);
        if (who === 'follower') expect(await followed()).toEqual([leader, leader]);
        else {
          await waitUntil('one of the others leads', async () =>
            (await followed()).every((id) => id !== null && id !== faulty),
          );
        }
        await writers.goOn();
        cluster.heal();
        await cluster.leader();
        await writers.goOn();
        await writers.stop();
        if (process.env['REPORT'] !== undefined) {
          process.stderr.write(`${what} ${who}: ${Math.round(writers.longestMs)} ms\n`);
        }
        if (isTimed) expect(writers.longestMs).toBeLessThanOrEqual(2 * electionTimeoutMaxMs);
      });
    }
  }
});
