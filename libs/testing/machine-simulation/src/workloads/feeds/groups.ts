import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { SendOptions } from '../../clients/connection.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { drawWait } from '../waiting/waits.ts';
import { idIn, recordsAfter, recordsOf, shardOf, trimmedAt } from './records.ts';
import { twins } from './twin-feeds.ts';
import type { Twin, TwinFeeds } from './twin-feeds.ts';

interface Group {
  readonly name: string;
  /** The id after which it reads. */
  readonly start: string;
  /** Each read has a consumer name of its own, so the pending list says which one got a record. */
  readonly reads: Map<string, Call>;
}

/**
 * Consumer groups on one part of a feed. Nobody acknowledges, so a group's pending list tells all
 * that it has handed out. A new group replaces one that has fallen below the floor.
 */
export class Groups {
  readonly #stage: Stage;
  readonly #feed: Twin;
  readonly #shard: number;
  readonly #groups: Group[] = [];
  #current: Group | null = null;
  #names = 0;

  /** @param key a key whose changes the part has */
  constructor(stage: Stage, key: string) {
    this.#stage = stage;
    this.#feed = stage.random.pick(twins);
    // Any other part may go away with its groups.
    this.#shard = stage.plan.resharding === null ? stage.cluster.slots.ownerOf(key) : 0;
  }

  get #key(): string {
    return `__feed__:${this.#feed}${this.#stage.cluster.slots.table.count > 1 ? `:${this.#shard}` : ''}`;
  }

  async consume(client: SimulatedClient): Promise<void> {
    const group = this.#current;
    if (group === null) return this.#create(client);
    const { timeoutMs, sending } = drawWait(this.#stage);
    const consumer = `consumer-${++this.#names}`;
    const options = ['COUNT', '3', 'BLOCK', String(timeoutMs), 'STREAMS', this.#key, '>'];
    const call = await this.#send(
      client,
      ['XREADGROUP', 'GROUP', group.name, consumer, ...options],
      sending,
    );
    group.reads.set(consumer, call);
    if (trimmedAt(call) === null) return;
    if (this.#feed === 'complete' && call.endedMs < this.#stage.cluster.slots.retiringFromMs)
      throw violationBy('feeds', 'nothing was trimmed', call);
    this.#stage.reached('a group of a feed gets TRIMMED');
    if (this.#current === group) this.#current = null;
  }

  async check(client: SimulatedClient, feeds: TwinFeeds): Promise<void> {
    const lists: Call[] = [];
    for (const { name } of this.#groups)
      lists.push(await client.insist(['XPENDING', this.#key, name, '-', '+', '1000000']));
    // The records come last, because the wait of a vanished client may still take a new one.
    const history = await feeds.history(client);
    const part = history[this.#feed].filter((record) => shardOf(record) === this.#shard);
    for (const [place, { name, start, reads }] of this.#groups.entries()) {
      const pending = replyOf(lists[place] as Call) as [id: string, consumer: string][];
      const due = recordsAfter(part, start);
      const gap = pending.findIndex(([id], i) => id !== due[i]?.id);
      if (gap >= 0) {
        const evidence = `${pending[gap]?.[0]} instead of ${due[gap]?.id}`;
        throw new Violation('feeds', `the group ${name} has got ${evidence}`);
      }
      for (const [consumer, call] of reads) {
        const own = due.filter((_, i) => pending[i]?.[1] === consumer);
        if (own.length > 0) this.#stage.reached('a group of a feed gets records');
        if (call.outcome.kind === 'unknown') continue;
        if (JSON.stringify(own) === JSON.stringify(recordsOf(call))) continue;
        throw violationBy('feeds', `the consumer has ${JSON.stringify(own)} pending`, call);
      }
    }
  }

  /** The part has another key when the cluster leaves one shard, or returns to it. */
  async #send(client: SimulatedClient, command: Command, options: SendOptions = {}): Promise<Call> {
    const { slots } = this.#stage.cluster;
    let isRenamed = false;
    const stop = slots.onStep(
      ({ name, shard }) => (isRenamed ||= name === 'SHARDS' && shard === 0),
    );
    const call = await client.send(command, {
      ...options,
      expected: /^(TRIMMED|NOGROUP|UNBLOCKED|ERR) /,
    });
    stop();
    const reply = replyOf(call);
    if (!(reply instanceof ErrorReply) || trimmedAt(call) !== null) return call;
    if (!isRenamed) throw violationBy('errors', 'the part has this key', call);
    return { ...call, outcome: { kind: 'refused', reason: reply.line } };
  }

  async #create(client: SimulatedClient): Promise<void> {
    const start = idIn(await client.send(['FEED', 'INFO', this.#feed]), 'floor');
    if (start === null) return;
    const name = `group-${++this.#names}`;
    const call = await this.#send(client, ['XGROUP', 'CREATE', this.#key, name, start]);
    if (!isAcknowledged(call) || trimmedAt(call) !== null) return;
    this.#current = { name, start, reads: new Map() };
    this.#groups.push(this.#current);
  }
}
