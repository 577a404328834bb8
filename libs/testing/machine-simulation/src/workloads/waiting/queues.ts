import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { describeCall, isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Connection } from '../../clients/connection.ts';
import { demanded, withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { LostReplies } from './lost-replies.ts';
import { drawWait, earliestTimeOutMs, textsOf } from './waits.ts';

interface Pop {
  readonly call: Call;
  /** An empty reply says that the queue was empty at this time or later. */
  readonly emptyAtMs: number;
  /** Whether a fault had begun by its end, so that a node may have left a reservation untaken. */
  readonly hadFaults: boolean;
  /** The docs let it lose one element whose push was sent before this time. */
  readonly lossUntilMs: () => number;
}

/** What went into one queue and what came out. Elements are named `e1`, `e2` and so on. */
class QueueHistory {
  readonly pushes = new Map<string, Call>();
  readonly pops: Pop[] = [];

  /**
   * @param left the elements that are still in the queue
   * @param moved those that a pop has put into another key
   */
  check(left: readonly string[], moved: readonly string[]): void {
    const takers = this.#takers();
    const received = [...takers].filter(([, { command }]) => !isMove(command));
    const found = [...received.map(([element]) => element), ...moved, ...left];
    for (const [i, element] of found.entries()) {
      const push = this.pushes.get(element);
      if (push === undefined) throw new Violation('queues', `nobody pushed ${element}`);
      if (push.outcome.kind === 'refused')
        throw violationBy('not executed', 'a refused push took effect', push);
      if (found.indexOf(element) < i)
        throw violationBy('queues', `${element} came out twice`, push);
    }
    for (const [element, taker] of takers) {
      if (!found.includes(element)) throw violationBy('queues', 'a moved element is lost', taker);
    }
    this.#checkLosses(new Set(found));
    for (const pop of this.pops) this.#checkTurn(pop, takers, new Set(left));
  }

  #takers(): ReadonlyMap<string, Call> {
    const takers = new Map<string, Call>();
    for (const { call } of this.pops) {
      const element = elementOf(call);
      if (element === undefined) continue;
      const other = takers.get(element);
      if (other !== undefined) throw violationBy('queues', 'two got one element', other, call);
      takers.set(element, call);
    }
    return takers;
  }

  #checkLosses(found: ReadonlySet<string>): void {
    const lost = [...this.pushes]
      .filter(([element, push]) => isAcknowledged(push) && !found.has(element))
      .map(([, push]) => push)
      .sort((a, b) => b.sentMs - a.sentMs);
    const excuses = this.pops.map((pop) => pop.lossUntilMs()).sort((a, b) => b - a || 0);
    if (lost.every(({ sentMs }, i) => sentMs < (excuses[i] ?? -Infinity))) return;
    throw violationBy('queues', 'no lost reply explains the loss of all these elements', ...lost);
  }

  /**
   * A pop must not pass over an element that was there before its own, or before it found nothing.
   * But each pop with an unknown outcome may have held one element for a while. And an empty reply
   * says nothing about an element that was reserved for a pop which was waiting at that time.
   */
  #checkTurn(
    { call, emptyAtMs, hadFaults }: Pop,
    takers: ReadonlyMap<string, Call>,
    left: ReadonlySet<string>,
  ): void {
    if (call.outcome.kind !== 'reply') return;
    const own = this.pushes.get(elementOf(call) ?? '');
    const passed = [...this.pushes].filter(
      ([element, push]) =>
        isAcknowledged(push) &&
        push.endedMs < (own?.sentMs ?? emptyAtMs) &&
        (left.has(element) || (takers.get(element)?.sentMs ?? 0) > call.endedMs),
    );
    const mayReserve = (other: Call) =>
      hadFaults && own === undefined && other !== call && other.endedMs > emptyAtMs;
    const holders = this.pops.filter(
      ({ call: other }) =>
        other.sentMs < call.endedMs && (other.outcome.kind === 'unknown' || mayReserve(other)),
    );
    if (passed.length <= holders.length) return;
    const text = `${describeCall(call)} passed over these elements`;
    throw violationBy('queues', text, ...passed.map(([, push]) => push));
  }
}

const isMove = ([name = '']: Command): boolean => name.includes('MOVE');

function elementOf(call: Call): string | undefined {
  return textsOf(replyOf(call)).find((text) => /^e\d+$/.test(text));
}

/** The commands of one type of queue. */
interface Kind {
  push(key: string, number: number): Command;
  pops(key: string, seconds: string): readonly Command[];
  /** A script that returns the elements of both keys. */
  readonly readAll: string;
}

const list: Kind = {
  push: (key, number) => ['RPUSH', key, `e${number}`],
  pops: (key, seconds) => [
    ['BLPOP', key, seconds],
    ['BLPOP', `${key}:empty`, key, seconds],
    ['BLMPOP', seconds, '1', key, 'LEFT'],
    ['BLMOVE', key, `${key}:moved`, 'LEFT', 'RIGHT', seconds],
    ['BLMOVEM', key, `${key}:moved`, 'LEFT', 'RIGHT', seconds, 'EXACTLY', '1', 'BULK'],
  ],
  readAll: "return {redis.call('LRANGE', KEYS[1], 0, -1), redis.call('LRANGE', KEYS[2], 0, -1)}",
};

const sortedSet: Kind = {
  push: (key, number) => ['ZADD', key, String(number), `e${number}`],
  pops: (key, seconds) => [
    ['BZPOPMIN', key, seconds],
    ['BZMPOP', seconds, '1', key, 'MIN'],
    ['BZMOVE', key, `${key}:moved`, 'MIN', seconds],
  ],
  readAll: "return {redis.call('ZRANGE', KEYS[1], 0, -1), redis.call('ZRANGE', KEYS[2], 0, -1)}",
};

/** The time in which a healed cluster puts back the elements of clients that it has answered. */
const givingBackMs = 5_000;

/** Producers, and consumers that wait. Each element comes out once, in its turn. */
export const queues: Workload = {
  name: 'queues',
  weight: 2,
  start(stage) {
    const group = new ClientGroup(stage, 'queues');
    const queue = new Queue(stage, group);
    // A slow producer lets the consumers wait, and time out.
    group.add((client) => queue.produce(client), { slowness: stage.random.pick([1, 2, 6]) });
    for (let left = stage.random.integer(2, 4); left > 0; left--)
      group.add((client) => queue.consume(client));
    return running(stage, group, { probe, check: () => queue.check() });
  },
};

class Queue {
  readonly #stage: Stage;
  readonly #group: ClientGroup;
  readonly #kind: Kind;
  readonly #key: string;
  readonly #history = new QueueHistory();
  readonly #lostReplies: LostReplies;
  #pushes = 0;

  constructor(stage: Stage, group: ClientGroup) {
    this.#stage = stage;
    this.#group = group;
    this.#kind = stage.random.pick([list, list, sortedSet]);
    this.#key = `{queue-${stage.random.integer(1, 99)}}`;
    this.#lostReplies = new LostReplies(stage, this.#key);
  }

  async produce(client: SimulatedClient): Promise<void> {
    const number = ++this.#pushes;
    this.#history.pushes.set(`e${number}`, await client.send(this.#kind.push(this.#key, number)));
  }

  async consume(client: SimulatedClient): Promise<void> {
    const stage = this.#stage;
    const { timeoutMs, sending } = drawWait(stage);
    const command = stage.random.pick(this.#kind.pops(this.#key, String(timeoutMs / 1000)));
    const connection = await client.connect();
    const pop = () => connection.send(command, sending);
    client.operations++;
    const isInterrupted = stage.random.chance(0.15);
    const call = await (isInterrupted ? this.#interrupt(connection, pop) : pop());
    if (call === null) return;
    const emptyAtMs = isInterrupted ? call.sentMs : earliestTimeOutMs(stage, call, timeoutMs);
    if (replyOf(call) === null && call.endedMs < emptyAtMs)
      throw violationBy('time-outs', 'a wait ended early', call);
    const lossUntilMs = isMove(command)
      ? () => -Infinity
      : this.#lostReplies.lossUntilMs(call, connection);
    const hadFaults = stage.faults.begun > 0;
    this.#history.pops.push({ call, emptyAtMs, hadFaults, lossUntilMs });
  }

  async check(): Promise<void> {
    await this.#stage.scheduler.sleep(givingBackMs);
    const command = ['EVAL', this.#kind.readAll, '2', this.#key, `${this.#key}:moved`];
    const last = await withClient(this.#stage, 'queues-reader', {}, (one) => one.insist(command));
    const [left, moved] = demanded(last) as PlainReply[];
    this.#history.check(textsOf(left), textsOf(moved));
  }

  /** Pops while another client sends CLIENT UNBLOCK. Returns null if it does not get that far. */
  async #interrupt(waiting: Connection, pop: () => Promise<Call>): Promise<Call | null> {
    const options = { address: waiting.address };
    return withClient(this.#stage, `${waiting.name}-unblocker`, options, async (unblocker) => {
      // With this order, the id is one of the process that both connections have reached.
      const connection = await unblocker.connect();
      const id = replyOf(await waiting.send(['CLIENT', 'ID']));
      if (typeof id !== 'number' || !waiting.isOpen) return null;
      const popping = pop();
      await Promise.race([popping, this.#group.sleep(this.#stage.drawDuration())]);
      const unblock = await connection.send(['CLIENT', 'UNBLOCK', String(id)]);
      const call = await popping;
      // A late CLIENT UNBLOCK must not meet the next wait.
      if (unblock.outcome.kind === 'unknown') waiting.close();
      if (replyOf(unblock) === 1) this.#stage.reached('a wait is unblocked');
      if (replyOf(unblock) === 1 && elementOf(call) !== undefined)
        throw violationBy('queues', 'an unblocked client got an element', unblock, call);
      return call;
    });
  }
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(['BLPOP', key, '0.01']);
  await client.demand(['RPUSH', key, 'element']);
  await client.demand(['BLPOP', key, '0']);
}
