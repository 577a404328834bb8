import type { Command } from '../clients/call.ts';
import { demanded, withClient } from '../clients/simulated-client.ts';
import type { Stage } from '../stage/stage.ts';
import { Violation } from '../violation.ts';

const keys = Array.from({ length: 12 }, (_, i) => `listed:${i}`).sort();

type SlotRange = readonly [first: number, last: number, leader: readonly [string, number]];

/**
 * Checks that each kind of client finds every key once in the healed cluster: a plain client at one
 * port, a cluster client at all masters together, and a Sentinel client at one replica.
 */
export async function checkKeyListing(stage: Stage): Promise<void> {
  const { cluster, random } = stage;
  const address = random.pick(cluster.machines.filter(({ isUp }) => isUp)).address;
  const ask = (at: string, command: Command) =>
    withClient(stage, 'lister', { address: at, protocol: 2 }, async (client) =>
      demanded(await client.insist(command)),
    );
  const expectAllKeys = async (who: string, addresses: readonly string[]): Promise<void> => {
    const found: string[] = [];
    for (const one of addresses)
      found.push(...((await ask(one, ['KEYS', 'listed:*'])) as string[]));
    if (found.sort().join() === keys.join()) return;
    throw new Violation('key listing', `${who} finds ${found.join()} at ${addresses.join()}`);
  };
  for (const key of keys) await ask(address, ['SET', key, '']);
  await expectAllKeys('a plain client', [address]);

  const slots = (await ask(address, ['CLUSTER', 'SLOTS'])) as unknown as readonly SlotRange[];
  const masters = new Set(slots.map(([, , [host, port]]) => `${host}:${port}`));
  await expectAllKeys('a cluster client', [...masters]);

  for (const fields of (await ask(address, ['SENTINEL', 'REPLICAS', 'kiwi'])) as string[][]) {
    const field = (name: string) => fields[fields.indexOf(name) + 1] ?? '';
    if (field('flags') === 'slave') await expectAllKeys('a Sentinel client', [field('name')]);
  }
}
