import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Connection } from '../../clients/connection.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

/** A user that is created once and loses its access once, so no late change can restore that. */
interface Account {
  readonly name: string;
  readonly creation: Call;
  isDoomed: boolean;
  /** The acknowledged change, and the processes that had started by then. */
  revocation?: { readonly call: Call; readonly witnesses: readonly SimulatedProcess[] };
}

const denials = { expected: /^(WRONGPASS|NOPERM|NOAUTH) / };
const password = 'first-password';

const revocationsOf = (name: string): Command[] => [
  ['ACL', 'SETUSER', name, 'resetpass', '>second-password'],
  ['ACL', 'SETUSER', name, 'off'],
  ['ACL', 'SETUSER', name, '-set'],
  ['ACL', 'SETUSER', name, 'resetkeys'],
  ['ACL', 'DELUSER', name],
];

/** An administrator grants and revokes access, and others try it on every node. */
export const users: Workload = {
  name: 'users',
  start(stage) {
    const group = new ClientGroup(stage, 'users');
    const accounts = new Accounts(stage);
    group.add((client) => accounts.change(client), { slowness: 2 });
    for (let left = 2; left > 0; left--)
      group.add((client) => accounts.visit(client), { isDoomed: true });
    const probe = (client: SimulatedClient, key: string) => accounts.probe(client, key);
    // The visitors check each reply at once.
    return running(stage, group, { probe, check: () => Promise.resolve() });
  },
};

class Accounts {
  readonly #stage: Stage;
  readonly #accounts: Account[] = [];
  #names = 0;
  #hasSeenFaults = false;

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.onStir(() => (this.#hasSeenFaults = true));
  }

  async change(client: SimulatedClient): Promise<void> {
    const { random, cluster } = this.#stage;
    const [oldest, ...others] = this.#accounts.filter(({ isDoomed }) => !isDoomed);
    if (oldest !== undefined && others.length > 0) {
      oldest.isDoomed = true;
      const call = await client.send(random.pick(revocationsOf(oldest.name)));
      if (isAcknowledged(call)) oldest.revocation = { call, witnesses: cluster.processes };
      return;
    }
    const name = `user-${++this.#names}`;
    const rules = ['on', `>${password}`, `~${name}`, '+set'];
    const creation = await client.send(['ACL', 'SETUSER', name, ...rules]);
    if (isAcknowledged(creation)) this.#accounts.push({ name, creation, isDoomed: false });
  }

  async visit(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    if (this.#accounts.length === 0) return;
    const account = random.pick(random.chance(0.7) ? this.#accounts.slice(-4) : this.#accounts);
    const { revocation, creation } = account;
    const connection = await client.connect();
    const mustKnow = revocation !== undefined && (await this.#mustKnow(connection, revocation));
    const isOutsider = this.#isOutsider(connection);
    const calls = await tryAccess(client, account);
    client.close();
    const denial = calls.find((call) => replyOf(call) instanceof ErrorReply);
    if (denial !== undefined && !account.isDoomed && !isOutsider)
      throw violationBy('users', 'a valid user was refused', creation, denial);
    if (mustKnow && isAdmitted(calls))
      throw violationBy('users', 'a revoked access was granted', revocation.call, ...calls);
  }

  async probe(client: SimulatedClient, name: string): Promise<void> {
    // The run kills a minority between its probes.
    this.#hasSeenFaults = true;
    await client.demand(['ACL', 'SETUSER', name, 'off']);
    await client.demand(['ACL', 'DELUSER', name]);
    const account = this.#accounts.findLast(({ revocation }) => revocation !== undefined);
    const calls = account === undefined ? [] : await tryAccess(client, account);
    client.close();
    if (isAdmitted(calls)) throw violationBy('liveness', 'a revoked access stays', ...calls);
  }

  /** A node without shards that is no member, as before it has joined, cannot ask for the users. */
  #isOutsider({ address }: Connection): boolean {
    const { cluster } = this.#stage;
    const machine = cluster.machines.find(({ addresses }) => addresses.includes(address));
    const node = machine?.processes[0]?.server?.components.redis.context.node;
    return machine?.hasSupervisor === false && node?.isMember === false;
  }

  /** Whether docs/operating/security.md promises that this connection knows the change. */
  async #mustKnow(
    connection: Connection,
    { witnesses }: NonNullable<Account['revocation']>,
  ): Promise<boolean> {
    const { cluster } = this.#stage;
    const machine = cluster.machines.find(({ addresses }) =>
      addresses.includes(connection.address),
    );
    const processes = machine?.processes ?? [];
    if (processes.length > 0 && processes.every((one) => !witnesses.includes(one))) return true;
    if (cluster.hasShards) return !this.#hasSeenFaults;
    return isAcknowledged(await connection.send(['GET', 'users-read']));
  }
}

/** Logs in and writes. The connection has this user afterwards. */
async function tryAccess(client: SimulatedClient, { name }: Account): Promise<Call[]> {
  if (client.connection === null) return [];
  const login = await client.send(['AUTH', name, password], denials);
  if (replyOf(login) !== 'OK' || client.connection === null) return [login];
  return [login, await client.send(['SET', name, 'value'], denials)];
}

function isAdmitted([, write]: readonly Call[]): boolean {
  return write !== undefined && replyOf(write) === 'OK';
}
