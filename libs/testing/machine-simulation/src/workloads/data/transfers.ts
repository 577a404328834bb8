import { ErrorReply } from '@kiwi/resp-protocol/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { KeyHistory } from '../../checks/key-histories.ts';
import { accountsModel } from '../../checks/models.ts';
import { describeCall, replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import { demanded } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import { Violation } from '../../violation.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload } from './data-workload.ts';
import type { DataWorkload, Shared } from './data-workload.ts';

/** Where the accounts are, and how a client reads all of them at once. */
interface Bank {
  accountsOf(key: string): string[];
  /** The reply is that of MGET. */
  audit(client: SimulatedClient, accounts: readonly string[], shared: Shared): Promise<Call>;
}

export const transfers = dataWorkload(
  transfersIn('transfers', {
    accountsOf: (tag) => ['a', 'b', 'c'].map((name) => `{${tag}}${name}`),
    audit: (client, accounts, { random }) =>
      random.chance(0.5)
        ? client.send(['MGET', ...accounts])
        : client.transaction(accounts.map((account) => ['GET', account])),
  }),
);

/** Transfers between accounts under WATCH. No update may be lost, and the sum stays zero. */
function transfersIn(name: string, bank: Bank): DataWorkload<typeof accountsModel.initial> {
  return {
    name,
    model: accountsModel,
    usesPerKey: 40,

    turn: (shared) => (client) =>
      (shared.random.chance(0.7) ? transfer : audit)(client, shared.keys.pick(), bank, shared),

    async probe(client, key) {
      await client.demand(['WATCH', key]);
      const exec = await client.transaction([['SET', key, 'a']]);
      if (demanded(exec) === null) throw new Violation('liveness', describeCall(exec));
    },

    readAll: (client, tag) => client.insist(['MGET', ...bank.accountsOf(tag)]),

    check({ calls }) {
      for (const call of calls) {
        const values = replyOf(call);
        if (call.command[0] !== 'MGET' || !Array.isArray(values) || values.length < 3) continue;
        if (values.map(balanceOf).reduce((sum, balance) => sum + balance) !== 0) {
          throw new Violation('atomicity', `the sum is not zero: ${describeCall(call)}`);
        }
      }
    },
  };
}

async function transfer(client: SimulatedClient, history: KeyHistory, bank: Bank, shared: Shared) {
  const { stage, random, unique } = shared;
  const [from = '', to = ''] = random.shuffled(bank.accountsOf(history.key));
  const { connection } = client;
  const [watch, read] = (await client.pipeline([
    ['WATCH', from, to],
    ['MGET', from, to],
  ])) as [Call, Call];
  history.calls.push(read);
  if (random.chance(0.3)) await stage.scheduler.sleep(random.exponential(stage.plan.thinkMs));
  const values = replyOf(read) as (string | null)[] | undefined;
  // A watch ends with its connection.
  if (replyOf(watch) === undefined || values === undefined || client.connection !== connection) {
    return client.close();
  }
  const oldFrom = values[0] ?? '';
  const oldTo = values[1] ?? '';
  const amount = random.integer(1, 9);
  const newFrom = `${balanceOf(oldFrom) - amount}/${unique()}`;
  const newTo = `${balanceOf(oldTo) + amount}/${unique()}`;
  const exec = await client.transaction([
    ['SET', from, newFrom],
    ['SET', to, newTo],
  ]);
  const command = ['TRANSFER', from, oldFrom, newFrom, to, oldTo, newTo];
  // The loss of the member that watches also makes EXEC return null, so that needs no conflict.
  const isAborted = replyOf(exec) === null;
  stage.reached(isAborted ? 'a transaction is aborted' : 'a transaction is not aborted');
  const outcome = isAborted ? ({ kind: 'refused', reason: 'null' } as const) : exec.outcome;
  history.calls.push({ ...exec, command, outcome });
}

async function audit(client: SimulatedClient, history: KeyHistory, bank: Bank, shared: Shared) {
  const accounts = bank.accountsOf(history.key);
  const call = await bank.audit(client, accounts, shared);
  history.calls.push({ ...call, command: ['MGET', ...accounts] });
}

/** A value is a balance and a unique text, such as `-7/v12`. */
function balanceOf(value: PlainReply): number {
  return typeof value === 'string' ? Number(value.split('/')[0]) : 0;
}

const database = 1;
const readUndeclared = "return redis.call('MGET', unpack(ARGV))";

const definition = transfersIn('pinned-database', {
  accountsOf: (key) => ['a', 'b', 'c'].map((name) => `${key}:${name}`),
  audit: auditInAnyWay,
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
  suits: mayHaveShards,
  settings: { 'cluster-pinned-databases': database },
};

function auditInAnyWay(client: SimulatedClient, accounts: readonly string[], { random }: Shared) {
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
  const calls = await client.pipeline(
    [['SELECT', '0'], ['MULTI'], ['SELECT', String(database)], ['MGET', ...accounts], ['EXEC']],
    { expected: /^CROSSSLOT / },
  );
  const [, , select, mget, exec] = calls as [Call, Call, Call, Call, Call];
  // A full node refuses to queue SELECT. Only then is MGET in a database that has slots.
  const excused = select.outcome.kind === 'refused' ? mget : null;
  const wrong = calls.find((call) => call !== excused && replyOf(call) instanceof ErrorReply);
  if (wrong !== undefined) throw new Violation('errors', describeCall(wrong));
  const replies = replyOf(exec);
  if (Array.isArray(replies))
    return { ...exec, outcome: { kind: 'reply', value: replies[1] ?? null } };
  // The connection may be left in database 0.
  client.close();
  return exec;
}
