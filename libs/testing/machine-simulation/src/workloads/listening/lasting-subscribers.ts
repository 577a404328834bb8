import { violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { Connection } from '../../clients/connection.ts';
import { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { watchClockError } from '../deadlines/clock-error.ts';

export interface Published {
  readonly subscription: Command;
  readonly calls: ReadonlyMap<string, Call>;
  readonly unlogged: ReadonlySet<string>;
  /** Checks what else must hold for the messages of one connection. */
  check?(texts: readonly string[]): void;
}

const subscriberCount = 2;
const lookMs = 200;
/** A client library tries this often to return to a node that starts, and for this long. */
const retryMs = 10;
const startMs = 500;
/** A subscriber may get a logged message from this long before it has subscribed. */
const recentMs = 1_000;

interface Subscription {
  readonly sentMs: number;
  /** When it was confirmed. */
  sinceMs: number;
  readonly texts: string[];
}

/**
 * Subscribers that reconnect only when they lose their connection. The one that is open in the end
 * must have got every message that was acknowledged since its subscription. None may get an old
 * message of the log. A process gets a further subscriber when it starts or loses its leader.
 */
export class LastingSubscribers {
  readonly #stage: Stage;
  readonly #published: Published;
  readonly #subscribed = new Map<Connection, Subscription>();
  readonly #loops: Promise<void>[];
  /** When each member was last seen running. Its unlogged messages may end with it. */
  readonly #members = new Map<object, Record<'fromMs' | 'untilMs', number>>();
  readonly #clockErrorMs: () => number;
  #isOver = false;

  constructor(stage: Stage, published: Published) {
    this.#stage = stage;
    this.#published = published;
    this.#loops = Array.from({ length: subscriberCount }, (_, i) => this.#listen(i + 1));
    this.#loops.push(this.#watchMembers());
    this.#clockErrorMs = watchClockError(stage);
    const known = new WeakSet(stage.cluster.processes);
    stage.cluster.onLog(({ process, event, fields }) => {
      const isCutOff = event === 'leader_changed' && (fields['leader'] ?? null) === null;
      if (this.#isOver || (known.has(process) && !isCutOff)) return;
      known.add(process);
      stage.scheduler.after(0, () => void this.#loops.push(this.#listenAt(process)));
    });
  }

  /** Call it when the cluster has been calm for a while. */
  async check(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
    const { calls, unlogged } = this.#published;
    const living = new Set<unknown>(this.#stage.cluster.processes.map(memberOf));
    const ended = [...this.#members].flatMap(([member, life]) => (living.has(member) ? [] : life));
    const mayBeLost = ({ sentMs, endedMs }: Call) =>
      ended.some(({ fromMs, untilMs }) => fromMs <= endedMs && sentMs <= untilMs);
    for (const [connection, subscription] of this.#subscribed) {
      const { sinceMs, texts } = subscription;
      this.#published.check?.(texts);
      this.#checkAge(connection, subscription);
      // A node that has lost its power could not close the connection.
      if (!connection.isOpen || (await connection.send(['PING'])).outcome.kind !== 'reply')
        continue;
      const heard = new Set(texts);
      for (const [text, call] of calls) {
        const { outcome, sentMs } = call;
        if (heard.has(text) || sentMs <= sinceMs || outcome.kind !== 'reply') continue;
        if (unlogged.has(text) && mayBeLost(call)) continue;
        throw violationBy('no silent gap', `${connection.name} is open, but has missed`, call);
      }
      this.#stage.reached(`a lasting subscriber is checked: ${this.#published.subscription[0]}`);
      connection.close();
    }
  }

  #checkAge({ name }: Connection, { sentMs, texts }: Subscription): void {
    const { calls, unlogged } = this.#published;
    const oldestMs = sentMs - recentMs - this.#clockErrorMs();
    for (const text of texts) {
      const call = unlogged.has(text) ? undefined : calls.get(text);
      if (call?.outcome.kind === 'reply' && call.endedMs < oldestMs)
        throw violationBy('no old message', `${name} has subscribed later, but has got`, call);
    }
  }

  async #watchMembers(): Promise<void> {
    const { cluster, scheduler } = this.#stage;
    for (; !this.#isOver; await scheduler.sleep(lookMs)) {
      for (const member of cluster.processes.flatMap((one) => memberOf(one) ?? [])) {
        const fromMs = this.#members.get(member)?.fromMs ?? scheduler.now - lookMs;
        this.#members.set(member, { fromMs, untilMs: scheduler.now + lookMs });
      }
    }
  }

  async #listen(number: number): Promise<void> {
    const client = this.#createClient(`lasting-${number}`);
    for (; !this.#isOver; await this.#stage.scheduler.sleep(lookMs)) await this.#subscribe(client);
  }

  async #listenAt(process: SimulatedProcess): Promise<void> {
    const { scheduler, cluster } = this.#stage;
    if (!cluster.addresses.includes(process.address)) return;
    const client = this.#createClient(`early at ${process.name}`, process.address);
    const untilMs = scheduler.now + startMs;
    while (!this.#isOver && client.connection === null && scheduler.now < untilMs) {
      await this.#subscribe(client);
      await scheduler.sleep(retryMs);
    }
  }

  #createClient(name: string, address?: string): SimulatedClient {
    return new SimulatedClient(this.#stage, `${name} of ${this.#published.subscription[1]}`, {
      ...(address !== undefined && { address, protocol: 2, skipsPing: true }),
      onPush: (items, from) => this.#subscribed.get(from)?.texts.push(items.at(-1) as string),
    });
  }

  async #subscribe(client: SimulatedClient): Promise<void> {
    const { scheduler } = this.#stage;
    const connection = await client.connect();
    if (!connection.isOpen || this.#subscribed.has(connection)) return;
    const subscription = { sentMs: scheduler.now, sinceMs: Infinity, texts: [] };
    this.#subscribed.set(connection, subscription);
    const { outcome } = await connection.send(this.#published.subscription);
    if (outcome.kind === 'reply') subscription.sinceMs = scheduler.now;
    else connection.close();
  }
}

const memberOf = ({ server }: SimulatedProcess) => server?.components.coordinator;
