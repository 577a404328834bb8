import type { Processes } from '@kiwi/rpc';
import { askProcesses, noClient } from '../processes/ask-processes.ts';
import { addMonitors } from '../processes/client-topics.ts';
import { Relays } from '../processes/relays.ts';
import type { RelaysHost } from '../processes/relays.ts';
import { representation, withoutSecrets } from '../shown-arguments.ts';
import type { Client } from './client.ts';
import type { CommandTraits } from './command-traits.ts';

interface Monitor {
  readonly id: number;
  isMonitor: boolean;
  push(line: string): void;
}

type Caller = Pick<Client, 'address' | 'unixSocket' | 'db'>;

/** The connections, here or elsewhere, that receive every command of this process (MONITOR). */
export class Monitors {
  /** Whether there are any. A field rather than a getter, because it is read for every command. */
  isActive = false;
  readonly #sessions = new Set<Monitor>();
  /** The monitors of this process that also hear the others. */
  readonly #clusterWide = new Set<Monitor>();
  readonly #relays: Relays;
  readonly #processes: Processes;
  readonly #wallClock: () => number;

  /** @param wallClock Unix ms */
  constructor(wallClock: () => number, host: RelaysHost) {
    this.#wallClock = wallClock;
    this.#processes = host.processes;
    this.#relays = new Relays(host);
  }

  /** The memory of the lines on their way to other processes. */
  get bytes(): number {
    return this.#relays.bytes;
  }

  add(session: Monitor): void {
    session.isMonitor = true;
    this.#sessions.add(session);
    this.isActive = true;
  }

  /** Resolves when the other processes send their commands too, or have failed to answer. */
  async widen(session: Monitor): Promise<void> {
    this.#clusterWide.add(session);
    await this.#subscribe();
  }

  isClusterWide(session: Monitor): boolean {
    return this.#clusterWide.has(session);
  }

  /** A monitor of another process stays until that process refuses a line for it. */
  addDistant(id: number): void {
    this.#relays.add(id);
    this.isActive = true;
  }

  remove(session: Monitor): void {
    session.isMonitor = false;
    this.#clusterWide.delete(session);
    if (this.#sessions.delete(session)) this.#refresh();
  }

  /** Call it once a second, so that new and restarted processes learn of the monitors. */
  tick(): void {
    if (!this.isActive) return;
    if (this.#clusterWide.size > 0) void this.#subscribe();
    // An idle process would otherwise collect the monitors that have gone.
    this.#relay('');
    this.#refresh();
  }

  /** Shows a client's command, unless it is an administrative one (Redis: `call`). */
  showCall(
    { address, unixSocket, db }: Caller,
    command: CommandTraits,
    args: readonly string[],
  ): void {
    if (command.info.flags.includes('admin')) return;
    this.show(unixSocket === null ? address : `unix:${unixSocket}`, db, args);
  }

  /** Sends a command to the monitors: time in seconds, database, address, then its arguments. */
  show(from: string, db: number, args: readonly string[]): void {
    const time = (this.#wallClock() / 1000).toFixed(6);
    const shown = withoutSecrets(args).map((arg) => representation(arg));
    const line = `+${time} [${db} ${from}] ${shown.join(' ')}\r\n`;
    for (const monitor of this.#sessions) monitor.push(line);
    this.#relay(line);
  }

  #relay(line: string): void {
    for (const relay of this.#relays.all)
      for (const id of relay.targets) relay.send('line', id, line);
  }

  #subscribe(): Promise<unknown> {
    const ids = [...this.#clusterWide].map(({ id }) => id);
    return askProcesses(this.#processes, noClient, this.#processes.others, addMonitors, ids);
  }

  #refresh(): void {
    this.#relays.dropFinished();
    this.isActive = this.#sessions.size + this.#relays.all.length > 0;
  }
}
