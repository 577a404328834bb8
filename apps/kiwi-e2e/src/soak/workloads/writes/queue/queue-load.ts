import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Reply, RespClient } from '@kiwi/resp-protocol/testing';
import { sleep } from '@kiwi/test-cluster';
import { connected } from '../groups/writer.ts';
import type { WriterContext } from '../groups/writer.ts';
import type { QueueLedger } from './queue-ledger.ts';

const consumers = 2;
/** Time-out of a pop in seconds, so short that some pops time out. */
const waitSeconds = '0.3';
const pauseMs = 10;
/** Members differ afterwards unless they agree on random numbers, JSON and every earlier call. */
const pushScript = `
local note = cjson.encode({ math.random(), ARGV[1] / 3, redis.call('GET', KEYS[2]) })
redis.call('SET', KEYS[2], redis.sha1hex(note))
return redis.call('RPUSH', KEYS[1], ARGV[1])`;

/**
 * One client that pushes, and several that wait for its items. Each uses one node after another.
 */
export class QueueLoad {
  readonly #context: WriterContext;
  readonly #ledger: QueueLedger;
  readonly #dice: SeededRandom;
  readonly #producer: Promise<void>;
  readonly #consumers: Promise<unknown>;
  readonly #clients = new Set<RespClient>();
  #isPushing = true;
  #isPopping = true;

  constructor(context: WriterContext, ledger: QueueLedger, dice: SeededRandom) {
    this.#context = context;
    this.#ledger = ledger;
    this.#dice = dice;
    // After a push with an unknown outcome, which may still be in flight, a new push could overtake
    // it.
    this.#producer = this.#run(
      () => this.#isPushing && this.#ledger.certain,
      (client) => this.#push(client),
    );
    const consumer = (): Promise<void> =>
      this.#run(
        () => this.#isPopping,
        (client) => this.#pop(client),
      );
    this.#consumers = Promise.all(Array.from({ length: consumers }, consumer));
  }

  /** Resolves when everything sent is answered or its connection has ended. */
  async stop(): Promise<void> {
    this.#isPushing = false;
    await this.#producer;
    this.#isPopping = false;
    await this.#consumers;
  }

  /** Ends the connections even if replies are pending. */
  async abort(): Promise<void> {
    this.#isPushing = this.#isPopping = false;
    await Promise.all([...this.#clients].map((client) => client.close()));
    await this.stop();
  }

  /** Repeats a step through one node until its connection breaks or it is time for another node. */
  async #run(goesOn: () => boolean, step: (client: RespClient) => Promise<boolean>): Promise<void> {
    while (goesOn()) {
      const port = this.#dice.pick(this.#context.ports);
      const client = await connected(port, this.#ledger.key, this.#context.pool.database);
      if (client === null) {
        await sleep(pauseMs);
        continue;
      }
      this.#clients.add(client);
      let steps = this.#dice.integer(5, 100);
      while (goesOn() && steps-- > 0 && (await step(client))) await sleep(pauseMs);
      await client.close();
      this.#clients.delete(client);
    }
  }

  /** Returns false when the connection is no longer usable. */
  async #push(client: RespClient): Promise<boolean> {
    const numbers = Array.from({ length: this.#dice.integer(1, 4) }, () => this.#ledger.next());
    const { key, scriptKey } = this.#ledger;
    const push = scriptKey === null ? ['RPUSH', key] : ['EVAL', pushScript, '2', key, scriptKey];
    const outcomes = await Promise.allSettled(
      numbers.map((number) => client.command(...push, String(number))),
    );
    let isUsable = true;
    outcomes.forEach((outcome, i) => {
      const number = numbers[i] ?? 0;
      const isUnknown = outcome.status === 'rejected' || isIndeterminate(outcome.value);
      if (isUnknown) this.#ledger.pushLost(number);
      else if (outcome.value.type === 'integer') this.#ledger.pushed(number);
      isUsable &&= outcome.status === 'fulfilled';
    });
    return isUsable;
  }

  async #pop(client: RespClient): Promise<boolean> {
    let reply: Reply;
    try {
      reply = await client.command('BLPOP', this.#ledger.key, waitSeconds);
    } catch {
      this.#ledger.popLost();
      return false;
    }
    if (isIndeterminate(reply)) this.#ledger.popLost();
    const element = reply.type === 'array' ? reply.items[1] : undefined;
    if (element?.type === 'bulk') this.#ledger.popAnswered(Number(element.value));
    return true;
  }
}

function isIndeterminate(reply: Reply): boolean {
  return reply.type === 'error' && reply.line.startsWith('INDETERMINATE ');
}
