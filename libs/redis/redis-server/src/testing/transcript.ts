import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeCommand } from '@kiwi/resp-protocol';

const pollMs = 2;
const patienceMs = 120_000;
const replyToPing = /(end of transcript|QUEUED|-(NOAUTH|NOPERM|BUSY) [^\r]*)\r\n$/;
const invalidation = /^>2\r\n\$10\r\ninvalidate\r\n(?:_|\*(\d+))\r\n/;

/** An invalidation from an earlier line may arrive late, and must not start the next line. */
export function hasReply(received: string): boolean {
  const [head, keys = 0] = invalidation.exec(received) ?? [];
  if (head === undefined) return received !== '';
  const lines = received.slice(head.length).split('\r\n');
  return hasReply(lines.slice(2 * Number(keys)).join('\r\n'));
}

/** A connection with all bytes received over it. */
class Connection {
  received = '';
  readonly #socket: Socket;
  isClosed = false;
  /** The number of bytes received when the unanswered command was sent. Null: no reply is due. */
  awaiting: number | null = null;
  #onData: () => void = () => undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.isClosed = true;
      this.#onData();
    });
    socket.on('data', (chunk) => {
      this.received += chunk.toString('latin1');
      this.#onData();
    });
  }

  static async open(port: number): Promise<Connection> {
    const socket = connect({ port, host: '127.0.0.1' });
    await once(socket, 'connect');
    socket.setNoDelay(true);
    return new Connection(socket);
  }

  /** Sends commands in one write. */
  write(...commands: readonly string[][]): void {
    this.awaiting = this.received.length;
    this.#socket.write(Buffer.concat(commands.map((command) => encodeCommand(command))));
  }

  /** Waits for the first bytes of the reply to the last write. */
  async answer(): Promise<void> {
    while (
      this.awaiting !== null &&
      !hasReply(this.received.slice(this.awaiting)) &&
      !this.isClosed
    ) {
      await new Promise<void>((resolve) => (this.#onData = resolve));
    }
    this.awaiting = null;
  }

  async send(...commands: readonly string[][]): Promise<void> {
    this.write(...commands);
    await this.answer();
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** The reply of CLIENT ID. It is not recorded in the transcript. */
async function numberOf(connection: Connection): Promise<string> {
  const from = connection.received.length;
  await connection.send(['CLIENT', 'ID']);
  const [, id = ''] = /^:(\d+)\r\n$/.exec(connection.received.slice(from)) ?? [];
  connection.received = connection.received.slice(0, from);
  return id;
}

/** The number of blocked clients according to the INFO of each node. */
async function blockedClients(controls: readonly Connection[]): Promise<number> {
  return (await Promise.all(controls.map(blockedAt))).reduce((sum, count) => sum + count);
}

async function blockedAt(control: Connection): Promise<number> {
  const from = control.received.length;
  await control.send(['INFO', 'clients']);
  for (;;) {
    const [, count] = /blocked_clients:(\d+)\r\n/.exec(control.received.slice(from)) ?? [];
    if (count !== undefined) return Number(count);
    await sleep(pollMs);
  }
}

async function waitForBlocked(controls: readonly Connection[], count: number): Promise<void> {
  for (let waitedMs = 0; (await blockedClients(controls)) !== count; waitedMs += pollMs) {
    if (waitedMs > patienceMs) throw new Error(`there are not ${count} blocked clients`);
    await sleep(pollMs);
  }
}

/** Waits for everything already sent to a connection, which arrives before the reply to a PING. */
async function collect(connection: Connection): Promise<void> {
  if (connection.isClosed || connection.awaiting !== null) return;
  const from = connection.received.length;
  connection.write(['PING', 'end of transcript']);
  const isWhole = () => connection.isClosed || replyToPing.test(connection.received.slice(from));
  for (let waitedMs = 0; !isWhole(); waitedMs += pollMs) {
    if (waitedMs > patienceMs) throw new Error(`PING got no reply after: ${connection.received}`);
    await sleep(pollMs);
  }
}

/**
 * Runs a script of several connections against a server, starting with an empty database. Returns
 * everything that each connection received, as lines. A line of the script is one of
 *
 *     connection: command | command     sends the commands in one write and waits for a reply
 *     connection~ command               sends a command that blocks; waits until it does
 *     connection?                       waits for the reply to that
 *     connection=                       stores the connection's number as <connection>
 *     connection!                       closes the connection and ends its blocked command
 *
 * @param port with several, the connections take them in turn
 * @param settle waits until what a line has caused has reached all nodes
 */
export async function transcript(
  port: number | readonly number[],
  script: string,
  settle?: () => Promise<void>,
): Promise<string[][]> {
  const connections = new Map<string, Connection>();
  const ids = new Map<string, string>();
  const ports = [port].flat();
  const controls = await Promise.all(ports.map((one) => Connection.open(one)));
  await controls[0]?.send(['FLUSHALL']);
  await settle?.();
  for (const line of script.trim().split('\n')) {
    const [, name = '', what = '', text = ''] = /^\s*(\w+)([:~?!=])(?: (.*))?$/.exec(line) ?? [];
    const nextPort = ports[connections.size % ports.length] as number;
    const connection = connections.get(name) ?? (await Connection.open(nextPort));
    connections.set(name, connection);
    const named = text.replace(/<(\w+)>/g, (whole, one: string) => ids.get(one) ?? whole);
    const commands = named.split(' | ').map((command) => command.split(' '));
    if (what === ':') await connection.send(...commands);
    else if (what === '?') await connection.answer();
    else if (what === '~') {
      const before = await blockedClients(controls);
      connection.write(...commands);
      await waitForBlocked(controls, before + 1);
    } else if (what === '!') {
      const before = connection.awaiting === null ? null : await blockedClients(controls);
      connection.close();
      if (before !== null) await waitForBlocked(controls, before - 1);
    } else if (what === '=') ids.set(name, await numberOf(connection));
    else throw new Error(`not a line of a script: ${line}`);
    await settle?.();
  }
  for (const connection of connections.values()) {
    await collect(connection);
    await settle?.();
  }
  const numbers = [...ids].map(([name, id]) => [`:${id}`, `:<${name}>`] as const);
  const received = [...connections.values()].map((connection) =>
    connection.received
      .split('\r\n')
      .map((line) => numbers.find(([number]) => number === line)?.[1] ?? line),
  );
  for (const connection of connections.values()) connection.close();
  await waitForBlocked(controls, 0);
  for (const control of controls) control.close();
  return received;
}
