import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Reply, RespClient } from '@kiwi/resp-protocol/testing';
import { sleep } from '@kiwi/test-cluster';
import { connectFor } from '../../../../harness/slot-leaders.ts';
import { replyText } from '../model/operation.ts';
import type { Operation } from '../model/operation.ts';
import type { GroupPool, WritableGroup } from './group-pool.ts';

const depths = [1, 4, 16, 32, 64];
/** Errors that mean that the command was not executed. */
const notExecuted = /^(CLUSTERDOWN|TRYAGAIN|LOADING|UNAVAILABLE|MISCONF|EXECABORT|MOVED) /;
const retryMs = 20;

export interface WriterContext {
  readonly ports: readonly number[];
  readonly pool: GroupPool;
  /** Called for every wrong reply. */
  readonly fault: (description: string) => void;
  /** Called for every error that is no fault: the command was not executed, or nobody knows. */
  readonly refused: (line: string) => void;
  /**
   * With shards, EXEC fails like a conflict when the member that watched its keys is gone. Without
   * this listener, that is a wrong reply.
   */
  readonly watchLost?: () => void;
}

/**
 * A client that writes pipelines through one node after another, while there are groups it may
 * write.
 */
export class Writer {
  readonly #context: WriterContext;
  readonly #dice: SeededRandom;
  readonly #done: Promise<void>;
  #stopped = false;
  #client: RespClient | null = null;

  constructor(context: WriterContext, dice: SeededRandom) {
    this.#context = context;
    this.#dice = dice;
    this.#done = this.#run();
  }

  /** Sends nothing more. Resolves when everything sent is answered or its connection has ended. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
  }

  /** Ends the connection even if replies are pending. */
  async abort(): Promise<void> {
    this.#stopped = true;
    await this.#client?.close();
    await this.#done;
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      const taken = this.#context.pool.take(this.#dice);
      if (taken === null) await sleep(retryMs);
      else {
        await this.#write(taken);
        this.#context.pool.giveBack(taken);
      }
    }
  }

  /** Writes a group through one node for a while. */
  async #write(taken: WritableGroup): Promise<void> {
    const client = await connected(
      this.#dice.pick(this.#context.ports),
      taken.group.prefix,
      taken.group.database,
    );
    if (client === null) return sleep(retryMs);
    this.#client = client;
    const depth = this.#dice.pick(depths);
    let pipelines = this.#dice.integer(5, 60);
    try {
      while (!this.#stopped && taken.group.certain && pipelines-- > 0) {
        await this.#pipeline(client, taken, depth);
        // Leave some CPU time for the servers.
        await sleep(1);
      }
    } finally {
      await client.close();
    }
  }

  async #pipeline(client: RespClient, taken: WritableGroup, depth: number): Promise<void> {
    const operations = Array.from({ length: depth }, () => taken.draw(this.#dice));
    const outcomes = await Promise.allSettled(
      operations.map(({ commands }) => lastReply(client, commands)),
    );
    for (const [i, operation] of operations.entries()) {
      const outcome = outcomes[i];
      if (outcome?.status === 'fulfilled') this.#answered(taken, operation, outcome.value);
      else taken.group.lose(operation);
    }
  }

  #answered({ group }: WritableGroup, operation: Operation, reply: Reply): void {
    const text = replyText(reply);
    const { watchLost } = this.#context;
    const isConflict = reply.type === 'null' && operation.commands[0]?.[0] === 'WATCH';
    if (isConflict && watchLost !== undefined) return watchLost();
    const line = reply.type === 'error' ? reply.line : '';
    const isUnknown = line.startsWith('INDETERMINATE ');
    if (isUnknown) group.lose(operation);
    if (isUnknown || notExecuted.test(line)) this.#context.refused(line);
    else {
      const wrong = group.acknowledge(operation, text);
      if (wrong !== null) this.#context.fault(wrong);
    }
  }
}

/** The last reply to commands that are sent one after another. */
function lastReply(client: RespClient, commands: Operation['commands']): Promise<Reply> {
  const replies = commands.map((args) => client.command(...args));
  // The last reply shows whether the connection broke.
  for (const reply of replies) reply.catch(() => undefined);
  return replies.at(-1) as Promise<Reply>;
}

export async function connected(
  port: number,
  key: string,
  database: number,
): Promise<RespClient | null> {
  try {
    const client = await connectFor(key, port);
    const reply = await client.command('SELECT', String(database));
    if (reply.type === 'simple') return client;
    await client.close();
    return null;
  } catch {
    return null;
  }
}
