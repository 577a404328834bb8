import { replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload } from './data-workload.ts';
import type { Shared } from './data-workload.ts';
import { transfersIn } from './transfers.ts';

const database = 1;
const readUndeclared = "return redis.call('MGET', unpack(ARGV))";

const definition = transfersIn('pinned-database', {
  accountsOf: (key) => ['a', 'b', 'c'].map((name) => `${key}:${name}`),
  audit,
});

/** Transfers between keys of any slots in a pinned database, through the ports of all shards. */
export const pinnedDatabase: Workload = {
  ...dataWorkload({
    ...definition,
    clientOptions: { database },

    async probe(client, key) {
      await client.demand(['SELECT', String(database)]);
      await client.demand(['MSETNX', `${key}:a`, '', `${key}:b`, '']);
      await definition.probe(client, key);
    },
  }),
  suits: ({ shards }) => shards > 1,
  settings: { 'cluster-pinned-databases': database },
};

function audit(client: SimulatedClient, accounts: readonly string[], { random }: Shared) {
  return random.pick([
    () => client.send(['MGET', ...accounts]),
    () => client.send(['EVAL', readUndeclared, '0', ...accounts]),
    () => auditFromOtherDatabase(client, accounts),
  ])();
}

/** The transaction selects the pinned database itself. */
async function auditFromOtherDatabase(
  client: SimulatedClient,
  accounts: readonly string[],
): Promise<Call> {
  const calls = await client.pipeline([
    ['SELECT', '0'],
    ['MULTI'],
    ['SELECT', String(database)],
    ['MGET', ...accounts],
    ['EXEC'],
  ]);
  const exec = calls.at(-1) as Call;
  const replies = replyOf(exec);
  if (Array.isArray(replies))
    return { ...exec, outcome: { kind: 'reply', value: replies[1] ?? null } };
  // The connection may be left in database 0.
  client.close();
  return exec;
}
