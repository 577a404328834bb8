import { violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { Connection } from '../../clients/connection.ts';
import { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';

export interface Published {
  readonly subscription: Command;
  readonly calls: ReadonlyMap<string, Call>;
  readonly unlogged: ReadonlySet<string>;
  /** Checks what else must hold for the messages of one connection. */
  check?(texts: readonly string[]): void;
}

const subscriberCount = 2;
const lookMs = 200;

/**
 * Subscribers that reconnect only when they lose their connection. The one that is open in the end
 * must have got every message that was acknowledged since its subscription.
 */
export class LastingSubscribers {
  readonly #stage: Stage;
  readonly #published: Published;
  readonly #subscribed = new Map<Connection, { sinceMs: number; readonly texts: string[] }>();
  readonly #loops: Promise<void>[];
  /** When each member was last seen running. Its unlogged messages may end with it. */
  readonly #members = new Map<object, Record<'fromMs' | 'untilMs', number>>();
  #isOver = false;

  constructor(stage: Stage, published: Published) {
    [this.#stage, this.#published] = [stage, published];
    this.#loops = Array.from({ length: subscriberCount }, (_, i) => this.#listen(i + 1));
    this.#loops.push(this.#watchMembers());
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
    for (const [connection, { sinceMs, texts }] of this.#subscribed) {
      this.#published.check?.(texts);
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
    const { scheduler } = this.#stage;
    const client = new SimulatedClient(
      this.#stage,
      `lasting-${number} of ${this.#published.subscription[1]}`,
      {
        onPush: (items, from) => this.#subscribed.get(from)?.texts.push(items.at(-1) as string),
      },
    );
    while (!this.#isOver) {
      const connection = await client.connect();
      if (connection.isOpen && !this.#subscribed.has(connection)) {
        const subscription = { sinceMs: Infinity, texts: [] };
        this.#subscribed.set(connection, subscription);
        const { outcome } = await connection.send(this.#published.subscription);
        if (outcome.kind === 'reply') subscription.sinceMs = scheduler.now;
        else connection.close();
      }
      await scheduler.sleep(lookMs);
    }
  }
}

const memberOf = ({ server }: SimulatedProcess) => server?.components.coordinator;
