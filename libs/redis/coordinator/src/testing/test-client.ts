import { CommandTable, dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { ReplyEncoder, encodeCommand } from '@kiwi/resp-protocol';
import type { CoordinatorClient } from '../operations/client.ts';
import type { Coordinator } from '../coordinator.ts';

export const table = new CommandTable(dataCommands);

/** A client without a socket. Its replies are collected in `output`. */
export class TestClient implements CoordinatorClient {
  readonly reply = new ReplyEncoder();
  pending = 0;
  pendingInLog = 0;
  settling = false;
  isHeldBack = false;
  /** Whether its connection is closed. */
  closed = false;
  /** Whether it has ended its side of the connection. */
  hasEnded = false;
  readonly closing = { hasLeft: () => this.closed || this.hasEnded, withdrawn: () => undefined };
  output = '';
  readonly #coordinator: Coordinator;
  #onSettled: () => void = () => undefined;

  constructor(coordinator: Coordinator) {
    this.#coordinator = coordinator;
  }

  /** Submits a command as a session would. */
  submit(...args: readonly string[]): void {
    const command = table.resolve(args) as DataCommand | undefined;
    if (command === undefined)
      this.#coordinator.local(this, () => this.reply.simple(args.join(' ')));
    else if (command.flags.includes('write') || command.isLogged === true) {
      const frame = encodeCommand([...args]);
      this.#coordinator.write(this, command, [...args], 0, frame, 0, frame.length);
    } else this.#coordinator.read(this, command, [...args], 0);
  }

  /** Submits a logged command that is not in the table of clients. */
  submitted(command: DataCommand, ...args: readonly string[]): Promise<string> {
    const frame = encodeCommand(args);
    this.#coordinator.write(this, command, args, 0, frame, 0, frame.length);
    return this.answers();
  }

  /** Submits a read that may be up to `maxAgeMs` old. */
  recent(maxAgeMs: number, ...args: readonly string[]): Promise<string> {
    const command = table.find(args[0] as string) as DataCommand;
    this.#coordinator.readRecent(this, command, [...args], 0, maxAgeMs);
    return this.answers();
  }

  /** Submits a command that may wait, as a session would. */
  block(...args: readonly string[]): Promise<string> {
    const command = table.find(args[0] as string) as DataCommand;
    this.#coordinator.blocking(this, command, args, 0, encodeCommand([...args]));
    return this.answers();
  }

  /** Submits WATCH as a session would. */
  watch(watcher: number, ...keys: readonly string[]): Promise<string> {
    this.#coordinator.watch(this, watcher, 0, keys);
    return this.answers();
  }

  /** Submits MULTI/EXEC with these commands. */
  exec(watcher: number | null, ...commands: readonly string[][]): Promise<string> {
    const steps = commands.map((args) => {
      const command = table.find(args[0] as string) as DataCommand;
      const isLogged = command.flags.includes('write');
      return { command, args, db: 0, isLogged, frame: encodeCommand(args) };
    });
    this.#coordinator.transaction(this, { steps, watcher });
    return this.answers();
  }

  settled(): void {
    const output = this.reply.take();
    this.output += typeof output === 'string' ? output : output.join('');
    this.#onSettled();
  }

  /** Waits until nothing is pending. Returns all replies since the last call. */
  async answers(): Promise<string> {
    while (this.pending > 0 || this.settling) {
      await new Promise<void>((resolve) => (this.#onSettled = resolve));
    }
    const output = this.output;
    this.output = '';
    return output;
  }

  async run(...args: readonly string[]): Promise<string> {
    this.submit(...args);
    return this.answers();
  }
}
