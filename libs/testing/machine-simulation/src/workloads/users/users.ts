import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { accessRevoked } from '@kiwi/state-machine';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Connection } from '../../clients/connection.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

interface Revocation {
  readonly command: Command;
  /** Whether it spares the connections that have logged in before, as in Redis. */
  readonly isOfLogin: boolean;
}

/** A user that is created once and loses its access once, so no late change can restore that. */
interface Account {
  readonly name: string;
  readonly creation: Call;
  /** It is set before its first attempt, which may take effect without a reply. */
  revocation?: Revocation;
  /** The attempt that got a reply. With shards, an error promises nothing about the others. */
  acknowledgment?: Call;
}

interface Login {
  readonly account: Account;
  readonly connection: Connection;
  /** Whether it was sent after the acknowledgment. */
  readonly isLate: boolean;
  readonly isAtOutsider: boolean;
}

/** A command that was sent after its user's revocation, with the name of what it would create. */
interface Trespass {
  readonly account: Account;
  readonly mark: string;
  readonly calls: readonly Call[];
}

const denials = { expected: /^(?:EXECABORT .*: )?(?:WRONGPASS|NOPERM|NOAUTH) / };
const password = 'first-password';

const revocationsOf = (name: string): Revocation[] => [
  { command: ['ACL', 'SETUSER', name, 'resetpass', '>second-password'], isOfLogin: true },
  { command: ['ACL', 'SETUSER', name, 'off'], isOfLogin: true },
  { command: ['ACL', 'SETUSER', name, '-@all'], isOfLogin: false },
  { command: ['ACL', 'SETUSER', name, 'resetkeys', 'resetchannels', '-acl'], isOfLogin: false },
  { command: ['ACL', 'DELUSER', name], isOfLogin: false },
];

const script = "return redis.call('SADD', KEYS[1], ARGV[1])";

/** The last command of each has the outcome. */
const attemptsOf = (name: string, mark: string): Command[][] => [
  [['SADD', name, mark]],
  [['SCARD', name]],
  [['EVAL', script, '1', name, mark]],
  [['MULTI'], ['SADD', name, mark], ['EXEC']],
  [['PUBLISH', name, mark]],
];

/** An administrator grants and revokes access, and others use it on every node. */
export const users: Workload = {
  name: 'users',
  start(stage) {
    const group = new ClientGroup(stage, 'users');
    const accounts = new Accounts(stage);
    group.add((client) => accounts.change(client), { slowness: 2 });
    for (const lurks of [false, false, true, true, true, true])
      group.add((client) => accounts.visit(client, lurks), { isDoomed: true });
    const probe = (client: SimulatedClient, key: string) => accounts.probe(client, key);
    return running(stage, group, { probe, check: () => accounts.checkEffects() });
  },
};

class Accounts {
  readonly #stage: Stage;
  readonly #accounts: Account[] = [];
  readonly #logins = new Map<SimulatedClient, Login>();
  readonly #trespasses: Trespass[] = [];
  #names = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async change(client: SimulatedClient): Promise<void> {
    const [oldest, ...others] = this.#accounts.filter((one) => one.acknowledgment === undefined);
    if (oldest !== undefined && others.length > 1) {
      oldest.revocation ??= this.#stage.random.pick(revocationsOf(oldest.name));
      const call = await client.send(oldest.revocation.command);
      if (call.outcome.kind === 'reply') oldest.acknowledgment = call;
      return;
    }
    const name = `user-${++this.#names}`;
    const rules = ['on', `>${password}`, `~${name}`, `&${name}`, '+@all'];
    const creation = await client.send(['ACL', 'SETUSER', name, ...rules]);
    if (isAcknowledged(creation)) this.#accounts.push({ name, creation });
  }

  /**
   * A visitor stays logged in for a while, so that a partition can cut it off from a change.
   * @param lurks whether it waits for its revocation, so that no earlier command holds it up then
   */
  async visit(client: SimulatedClient, lurks: boolean): Promise<void> {
    const { random } = this.#stage;
    const known = this.#logins.get(client);
    const login = known?.connection === client.connection ? known : await this.#logIn(client);
    if (login === null) return client.close();
    const { account } = login;
    const { acknowledgment, revocation } = account;
    if (lurks && acknowledgment === undefined) return;
    const isForbidden =
      acknowledgment !== undefined && (login.isLate || revocation?.isOfLogin === false);
    const mark = isForbidden ? `intruder-${++this.#names}` : 'allowed';
    const attempts = attemptsOf(account.name, mark);
    if (isForbidden) attempts.push([['ACL', 'SETUSER', mark]]);
    const calls = await client.pipeline(random.pick(attempts), denials);
    this.#checkNotRefused(login, calls);
    if (acknowledgment === undefined) return;
    if (isForbidden) {
      this.#trespasses.push({ account, mark, calls });
      const reply = replyOf(calls.at(-1) as Call);
      if (reply instanceof ErrorReply && reply.line === accessRevoked)
        this.#stage.reached('a command of a revoked user is refused for its stamp');
      if (isServed(calls))
        throw violationBy('users', 'a revoked access was granted', acknowledgment, ...calls);
    }
    if (lurks || random.chance(0.5)) client.close();
  }

  async probe(client: SimulatedClient, name: string): Promise<void> {
    await client.demand(['ACL', 'SETUSER', name, 'off']);
    await client.demand(['ACL', 'DELUSER', name]);
  }

  /** A command whose reply was lost or was an error must have had no effect either. */
  checkEffects(): Promise<void> {
    return withClient(this.#stage, 'users-check', {}, async (client) => {
      const marks = new Set<unknown>();
      const keys = new Set(this.#trespasses.map(({ account }) => account.name));
      for (const command of [['ACL', 'USERS'], ...[...keys].map((key) => ['SMEMBERS', key])]) {
        const names = replyOf(await client.insist(command)) as Iterable<unknown>;
        for (const name of names) marks.add(name);
      }
      const found = this.#trespasses.find(({ mark }) => marks.has(mark));
      if (found === undefined) return;
      const calls = [found.account.acknowledgment as Call, ...found.calls];
      throw violationBy('users', 'a command of a revoked user took effect', ...calls);
    });
  }

  /** A node without a quorum may accept a revoked password, so only later commands count. */
  async #logIn(client: SimulatedClient): Promise<Login | null> {
    const { random } = this.#stage;
    const { connection } = client;
    if (this.#accounts.length === 0 || connection === null) return null;
    const account = random.pick(random.chance(0.8) ? this.#accounts.slice(-4) : this.#accounts);
    const isLate = account.acknowledgment !== undefined;
    const login = { account, connection, isLate, isAtOutsider: this.#isOutsider(connection) };
    const call = await client.send(['AUTH', account.name, password], denials);
    this.#checkNotRefused(login, [call]);
    if (replyOf(call) !== 'OK' || client.connection !== connection) return null;
    this.#logins.set(client, login);
    return login;
  }

  /** The revocations of other users must not concern it. */
  #checkNotRefused({ account, isAtOutsider }: Login, calls: readonly Call[]): void {
    const denial = calls.find((call) => replyOf(call) instanceof ErrorReply);
    if (denial !== undefined && account.revocation === undefined && !isAtOutsider)
      throw violationBy('users', 'a valid user was refused', account.creation, denial);
  }

  /** A node without shards that is no member, as before it has joined, cannot ask for the users. */
  #isOutsider({ address }: Connection): boolean {
    const { cluster } = this.#stage;
    const machine = cluster.machines.find(({ addresses }) => addresses.includes(address));
    const node = machine?.processes[0]?.server?.components.redis.context.node;
    return machine?.hasSupervisor === false && node?.isMember === false;
  }
}

/** EXEC has an error in its array if the right was lost after the command was queued. */
function isServed(calls: readonly Call[]): boolean {
  const reply = replyOf(calls.at(-1) as Call);
  return reply !== undefined && !([reply].flat()[0] instanceof ErrorReply);
}
