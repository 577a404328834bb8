import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { creationOf, kinds, words } from './documents.ts';
import type { Kind } from './documents.ts';
import { judge } from './judge.ts';
import type { Answered } from './judge.ts';
import { drawQuestion, sortedSearch } from './questions.ts';
import type { Question } from './questions.ts';
import { Writer } from './writer.ts';
import type { Shelf } from './writer.ts';

const name = 'search';
const noIndex = /no such index|unknown index name/i;
const indexesMax = 3;

interface Index {
  readonly name: string;
  readonly kind: Kind;
  /** When the first request to drop it was sent, and when one was acknowledged. */
  droppingMs: number;
  droppedMs: number;
}

/**
 * Clients change hashes and JSON documents, and others query them through any process, while
 * indexes come and go. Every reply equals a naive scan, and in the end all members give the same.
 */
export const search: Workload = {
  name,
  weight: 3,
  start(stage) {
    const group = new ClientGroup(stage, name);
    const searchers = new Searchers(stage);
    for (let left = 3; left > 0; left--) {
      const writer = new Writer(stage, group, searchers.shelf);
      group.add((client) => writer.takeTurn(client), { slowness: 0.5 });
      group.add((client) => searchers.query(client), { protocol: 2, slowness: 0.5 });
    }
    group.add((client) => searchers.define(client), { protocol: 2, slowness: 3 });
    const probe = (client: SimulatedClient) => searchers.probe(client);
    return running(stage, group, { probe, check: () => searchers.check() });
  },
};

class Searchers {
  readonly shelf: Shelf = { prefix: 'searched:', folders: [], versions: 0 };
  readonly #stage: Stage;
  /** Those whose creation was acknowledged. */
  readonly #indexes: Index[] = [];
  readonly #answered: Answered[] = [];
  #names = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get #live(): Index[] {
    return this.#indexes.filter(({ droppingMs }) => droppingMs === Infinity);
  }

  /** The first index stays for the whole run. */
  async define(client: SimulatedClient): Promise<void> {
    const { random, scheduler } = this.#stage;
    const live = this.#live;
    if (live.length < indexesMax) {
      const index = { name: `index-${++this.#names}`, kind: random.pick(kinds) };
      const call = await client.send(creationOf(index.name, index.kind, this.shelf.prefix));
      if (!isAcknowledged(call)) return;
      const created = { ...index, droppingMs: Infinity, droppedMs: Infinity };
      this.#indexes.push(created);
      return this.#ask(client, created, drawQuestion(random, index.name));
    }
    const index = random.pick(live.slice(1));
    index.droppingMs = scheduler.now;
    if (isAcknowledged(await client.send(['FT.DROPINDEX', index.name])))
      index.droppedMs = scheduler.now;
  }

  async query(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    const indexes = random.chance(0.9) ? this.#live : this.#indexes.slice(-indexesMax - 1);
    if (indexes.length === 0) return this.define(client);
    const index = random.pick(indexes);
    await this.#ask(client, index, drawQuestion(random, index.name));
  }

  async probe(client: SimulatedClient): Promise<void> {
    const [first] = this.#indexes;
    await client.demand(first === undefined ? ['FT._LIST'] : ['FT.SEARCH', first.name, 'kiwi']);
  }

  async check(): Promise<void> {
    for (const index of this.#live) await this.#compareMembers(index);
    judge(this.#stage, this.shelf.folders, this.#answered);
  }

  async #ask(client: SimulatedClient, index: Index, question: Question): Promise<void> {
    const call = await client.send(question.command, { expected: noIndex });
    const reply = replyOf(call);
    if (reply === undefined) return;
    if (reply instanceof ErrorReply) {
      if (call.endedMs < index.droppingMs) throw violationBy(name, 'the index exists', call);
    } else if (call.sentMs > index.droppedMs) throw violationBy(name, 'it was dropped', call);
    else this.#answered.push({ kind: index.kind, question, call });
  }

  /** Each process asks the members that are nearest to it. */
  async #compareMembers({ name: index, kind }: Index): Promise<void> {
    const stage = this.#stage;
    const question = sortedSearch(index, ['*', () => true], 10_000);
    const scored = ['FT.SEARCH', index, words.join('|'), 'WITHSCORES', 'LIMIT', '0', '10000'];
    const ask = (address: string, command: Command) =>
      withClient(stage, `${name}-check`, { address, protocol: 2 }, (one) => one.insist(command));
    const [first = '', ...others] = stage.cluster.addresses;
    const isSame = (a: Call, b: Call) => JSON.stringify(replyOf(a)) === JSON.stringify(replyOf(b));
    let before = await ask(first, scored);
    for (const address of [first, ...others]) {
      this.#answered.push({ kind, question, call: await ask(address, question.command) });
      const call = await ask(address, scored);
      if (isSame(call, before)) continue;
      // A key may have expired meanwhile.
      const after = await ask(first, scored);
      if (isSame(before, after)) throw violationBy(name, 'two members differ', before, call);
      before = after;
    }
  }
}
