import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import { sleep, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { stepsToBuild, valueTypes } from '../../../bounded-memory/values.ts';
import type { Command } from '../../../bounded-memory/values.ts';

const valueBytesMin = 50;
const valueBytesMax = 1_000_000;
const elementsMax = 500;
/**
 * So many short strings come with each other value, in phases. The first number fills the heap, and
 * the second the memory outside it, so that each kind must give way to the other.
 */
const smallKeysByPhase = [20, 1000];
const valuesPerPhase = 4000;
const stalledClientsMax = 40;
const stallEveryMs = 100;

/** The clients of a cache. Their loops run until `isOver`, and throw at the first error reply. */
export class CacheLoad {
  readonly counts = { values: 0, writtenBytes: 0, stalledClients: 0 };
  isOver = false;
  readonly #node: KiwiProcess;
  readonly #dice: SeededRandom;

  constructor(node: KiwiProcess, dice: SeededRandom) {
    this.#node = node;
    this.#dice = dice;
  }

  /** Writes values of all types. Each order of magnitude of their size is equally likely. */
  write(): Promise<void> {
    const dice = this.#dice.fork();
    return this.#repeat(async () => {
      const bytes = valueBytesMin * (valueBytesMax / valueBytesMin) ** dice.next();
      const elements = Math.ceil(Math.min(bytes / valueBytesMin, elementsMax) ** dice.next());
      // A Bloom filter needs a size that is divisible by eight.
      const shape = { keys: 1, elements, elementBytes: 8 * Math.round(bytes / elements / 8) };
      const key = `v:${this.counts.values++}`;
      const steps = [...stepsToBuild(dice.pick(valueTypes), shape, key)].flat();
      const phase = Math.floor(this.counts.values / valuesPerPhase) % smallKeysByPhase.length;
      const smallKeysPerValue = smallKeysByPhase[phase] as number;
      const text = 'x'.repeat(valueBytesMin);
      const small = Array.from({ length: smallKeysPerValue }, (_, i) => [`${key}:${i}`, text]);
      this.counts.writtenBytes += Math.round(bytes) + smallKeysPerValue * valueBytesMin;
      // Without the transaction, a value could be evicted between two of its steps.
      return [['MULTI'], ...steps, ['EXEC'], ['MSET', ...small.flat()]];
    });
  }

  /** Keeps connecting readers and subscribers that never read, and gives them much to read. */
  async stall(): Promise<void> {
    const sockets: Socket[] = [];
    const reads = Array.from({ length: 1000 }, () => ['GET', 'hot']);
    // Equal messages would share their memory.
    const publish = () => ['PUBLISH', 'news', `${this.#dice.next()}`.padEnd(10_000)];
    await this.#repeat(async () => {
      const commands = this.counts.stalledClients++ % 2 === 0 ? [['SUBSCRIBE', 'news']] : reads;
      const socket = connect(this.#node.port, '127.0.0.1').pause();
      // The node may disconnect it.
      socket.on('error', () => undefined).write(Buffer.concat(commands.map(encodeCommand)));
      if (sockets.push(socket) > stalledClientsMax) sockets.shift()?.destroy();
      await sleep(stallEveryMs);
      return [['SET', 'hot', 'x'.repeat(200_000)], ...Array.from({ length: 50 }, publish)];
    }).finally(() => sockets.forEach((socket) => socket.destroy()));
  }

  #repeat(next: () => Promise<Command[]>): Promise<void> {
    return withClient(this.#node, async (client) => {
      while (!this.isOver) {
        const replies = await client.pipeline(await next());
        const all = replies.flatMap((reply) => (reply.type === 'array' ? reply.items : [reply]));
        const error = all.find((reply) => reply.type === 'error');
        if (error !== undefined) throw new Error(`a write was refused: ${error.line}`);
      }
    });
  }
}
