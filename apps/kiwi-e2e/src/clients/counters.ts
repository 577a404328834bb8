import { randomUUID } from 'node:crypto';
import { messageOf } from '@kiwi/kernel';
import { ask, waitUntil } from '@kiwi/test-cluster';
import type { Client, Form, Library } from './libraries.ts';

interface Server {
  readonly port: number;
}

interface Caller {
  readonly library: string;
  readonly form: Form;
  readonly client: Client;
}

/** One call of an application. It increments keys that no other call has. */
interface Call {
  readonly library: string;
  readonly form: Form;
  readonly keys: readonly string[];
  readonly error: string | null;
}

const keysFor: Record<Form, (id: string) => string[]> = {
  command: (id) => [id],
  // With shards, these may be in two of them.
  pipeline: (id) => [`${id}:1`, `${id}:2`],
  transaction: (id) => [`{${id}}:1`, `{${id}}:2`],
};

/** A client for each library and form. They all make their calls at the same time. */
export class Counters {
  readonly #callers: readonly Caller[];
  readonly #calls: Call[] = [];

  private constructor(callers: readonly Caller[]) {
    this.#callers = callers;
  }

  /** Resolves when each client has written, and so has a connection. */
  static async connect(
    libraries: readonly Library[],
    forms: readonly Form[],
    { port }: Server,
  ): Promise<Counters> {
    const callers = libraries.flatMap((library) =>
      forms.map(async (form) => {
        const connect = () => library.connect(port);
        const client = await waitUntil(`${library.name} connects`, connect);
        return { library: library.name, form, client };
      }),
    );
    const counters = new Counters(await Promise.all(callers));
    await counters.untilAllSucceed();
    return counters;
  }

  /** Makes one call with each client. A pipeline or transaction ends with the steps in `then`. */
  call(...then: readonly string[]): Promise<Call[]> {
    return Promise.all(this.#callers.map((caller) => this.#call(caller, then)));
  }

  /** Each client makes one call after the other, until `event` has happened. */
  async callUntil(event: Promise<unknown>): Promise<void> {
    let isOver = false;
    const calling = this.#callers.map(async (caller) => {
      while (!isOver) await this.#call(caller, []);
    });
    await Promise.all([event.finally(() => (isOver = true)), ...calling]);
  }

  /** Each client makes new calls until one succeeds. */
  async untilAllSucceed(...then: readonly string[]): Promise<void> {
    const succeeding = this.#callers.map((caller) => {
      let error: string | null = null;
      return waitUntil(
        () => `a ${caller.form} of ${caller.library} succeeds: ${error}`,
        async () => ({ error } = await this.#call(caller, then)).error === null,
      );
    });
    await Promise.all(succeeding);
  }

  /**
   * Describes the calls whose write is there twice, or is missing although the call succeeded. The
   * clients write once more before, so that any write that the node still holds has run.
   */
  async faults(server: Server): Promise<string[]> {
    await this.untilAllSucceed();
    const allKeys = this.#calls.flatMap(({ keys }) => keys);
    const read = async () => {
      const reply = await ask(server, 'MGET', ...allKeys);
      return Array.isArray(reply) && reply.map(Number);
    };
    const counts = (await waitUntil('the counters are read', read)).values();
    return this.#calls.flatMap(({ library, form, keys, error }) => {
      const found = keys.map(() => counts.next().value);
      const isRight = found.every((count) => count === 1 || (count === 0 && error !== null));
      return isRight ? [] : `${library}, ${form}: counted ${found.join(', ')} (${error ?? 'OK'})`;
    });
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#callers.map(async ({ client }) => client.close()));
  }

  async #call({ library, form, client }: Caller, then: readonly string[]): Promise<Call> {
    const keys = keysFor[form](randomUUID());
    const error = await client.send(form, [...keys, ...then]).then(() => null, messageOf);
    const call = { library, form, keys, error };
    this.#calls.push(call);
    return call;
  }
}
