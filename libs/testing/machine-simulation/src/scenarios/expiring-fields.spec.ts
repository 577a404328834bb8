import { expect, it } from '@jest/globals';
import { SimulatedClient } from '../clients/simulated-client.ts';
import { runScenario } from './run-scenario.ts';

const options = { shards: 2, settings: { 'notify-keyspace-events': 'hS' } };
/** Each shard has the slot of one of these keys. */
const keys = ['a', 'b'];

it('every process tells of the fields that expire in any shard', () =>
  runScenario(options, async (stage) => {
    const addresses = stage.cluster.machines.flatMap((machine) => machine.addresses);
    const heard = addresses.map((): string[] => []);
    for (const [i, address] of addresses.entries()) {
      const subscriber = new SimulatedClient(stage, `subscriber-${i}`, {
        address,
        onPush: (items) => void heard[i]?.push(items.slice(-2).map(String).join(' ')),
      });
      await subscriber.demand(['PSUBSCRIBE', '__subkeyspace@*']);
    }
    const client = new SimulatedClient(stage, 'writer', { address: addresses[0] as string });
    const info = async (section: string) => JSON.stringify(await client.demand(['INFO', section]));
    for (const key of keys) {
      await client.demand(['HSETEX', key, 'PX', '1000', 'FIELDS', '2', 'f', '1', 'g', '1']);
    }
    expect(await info('keyspace')).toContain('subexpiry=2');
    await stage.scheduler.sleep(2_000);
    expect(await info('stats')).toContain('expired_subkeys:4');
    const events = keys.flatMap((key) =>
      ['hexpired', 'hexpire', 'hset'].map((event) => `__subkeyspace@0__:${key} ${event}|1:f,1:g`),
    );
    for (const texts of heard) expect(texts.toSorted()).toEqual(events.toSorted());
  }));
