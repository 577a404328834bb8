import type { Network } from '@kiwi/listener';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { Stage } from '../stage/stage.ts';
import { EventLoop } from '../time/event-loop.ts';
import { Violation } from '../violation.ts';
import { describeCall } from './call.ts';
import type { Call, Command } from './call.ts';
import { Connection } from './connection.ts';
import type { ConnectionListener, SendOptions } from './connection.ts';

export interface ClientOptions extends ConnectionListener, Pick<SendOptions, 'patienceMs'> {
  /** Without it, each connection goes to a random port of a random machine. */
  readonly address?: string;
  /** Without it, the client draws one. */
  readonly protocol?: 2 | 3;
  /** Whether a client of RESP2 begins without a PING, which a starting node delays or rejects. */
  readonly skipsPing?: boolean;
  /** Without it, the client stays in database 0. */
  readonly database?: number;
  /** Without it, the client logs in as `default`, if the plan has a password. */
  readonly login?: { readonly user: string; readonly password: string };
}

const clientHost = '10.0.1.1';
const greetingPatienceMs = 2_000;
const retryMs = 500;
/** The healed cluster answers at once, so this only ends a run that would never end. */
const insistingMs = 180_000;

/** A program that uses Kiwi. It has one connection at a time, and opens another when that ends. */
export class SimulatedClient {
  readonly name: string;
  readonly protocol: 2 | 3;
  /** The number of commands that it has sent. */
  operations = 0;
  readonly #stage: Stage;
  readonly #options: ClientOptions;
  readonly #network: Network;
  #connection: Connection | null = null;
  #connections = 0;

  constructor(stage: Stage, name: string, options: ClientOptions = {}) {
    this.name = name;
    this.protocol = options.protocol ?? stage.random.pick([2, 3] as const);
    this.#stage = stage;
    this.#options = options;
    this.#network = stage.network.attach(clientHost, new EventLoop(stage.scheduler));
  }

  /** The present connection, or null if the next command needs a new one. */
  get connection(): Connection | null {
    return this.#connection?.isOpen === true ? this.#connection : null;
  }

  /**
   * Returns the present connection, or opens one and logs in. If that fails, the result is a closed
   * connection, which refuses every command. Use it for commands that must share a connection.
   */
  async connect(): Promise<Connection> {
    if (this.connection !== null) return this.connection;
    const stage = this.#stage;
    const address = this.#options.address ?? stage.random.pick(stage.cluster.addresses);
    const name = `${this.name}#${++this.#connections}`;
    stage.note(name, `connects to ${address}`);
    const connection = new Connection(stage, this.#network, name, address, this.#options);
    this.#connection = connection;
    const greeting = this.#greeting();
    if (greeting[0] === 'PING' && this.#options.skipsPing === true) return connection;
    const { outcome } = await connection.send(greeting, {
      patienceMs: greetingPatienceMs,
      ...(this.#options.login !== undefined && { expected: /^WRONGPASS / }),
    });
    const { database } = this.#options;
    if (outcome.kind !== 'reply') connection.close('the greeting failed');
    else if (database !== undefined) {
      const select = await connection.send(['SELECT', String(database)], {
        patienceMs: greetingPatienceMs,
      });
      if (select.outcome.kind !== 'reply') connection.close('SELECT failed');
    }
    return connection;
  }

  async send(command: Command, options: SendOptions = {}): Promise<Call> {
    return (await this.pipeline([command], options))[0] as Call;
  }

  /** Writes the commands at once to one connection. */
  async pipeline(commands: readonly Command[], options: SendOptions = {}): Promise<Call[]> {
    const connection = this.connection ?? (await this.connect());
    this.operations += commands.length;
    const { patienceMs } = this.#options;
    const all = { ...(patienceMs !== undefined && { patienceMs }), ...options };
    return Promise.all(connection.pipeline(commands, all));
  }

  /** Runs the commands between MULTI and EXEC, and returns the call of EXEC. */
  async transaction(commands: readonly Command[], options: SendOptions = {}): Promise<Call> {
    return (await this.pipeline([['MULTI'], ...commands, ['EXEC']], options)).at(-1) as Call;
  }

  /** For probes: the command must get a reply at the first attempt. */
  async demand(command: Command, options: SendOptions = {}): Promise<PlainReply> {
    return demanded(await this.send(command, options));
  }

  /** For the final state: repeats a harmless command at other nodes until it gets a reply. */
  async insist(command: Command, options: SendOptions = {}): Promise<Call> {
    const { scheduler } = this.#stage;
    const untilMs = scheduler.now + insistingMs;
    for (;;) {
      const call = await this.send(command, options);
      if (call.outcome.kind === 'reply') return call;
      if (scheduler.now > untilMs) throw new Violation('liveness', describeCall(call));
      this.close();
      await scheduler.sleep(retryMs);
    }
  }

  /** Hangs up. The next command opens another connection. */
  close(): void {
    this.#connection?.close();
  }

  #greeting(): Command {
    const { login = { user: 'default', password: this.#stage.plan.password } } = this.#options;
    const credentials = login.password === '' ? [] : ['AUTH', login.user, login.password];
    if (this.protocol === 3) return ['HELLO', '3', ...credentials];
    return credentials.length === 0 ? ['PING'] : credentials;
  }
}

/** Returns the reply of a call that had to get one. */
export function demanded(call: Call): PlainReply {
  if (call.outcome.kind !== 'reply') throw new Violation('liveness', describeCall(call));
  return call.outcome.value;
}

/** Runs the action with a client that lives only that long. */
export async function withClient<T>(
  stage: Stage,
  name: string,
  options: ClientOptions,
  action: (client: SimulatedClient) => Promise<T>,
): Promise<T> {
  const client = new SimulatedClient(stage, name, options);
  try {
    return await action(client);
  } finally {
    client.close();
  }
}
