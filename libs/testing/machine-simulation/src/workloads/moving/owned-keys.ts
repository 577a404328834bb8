import { isDeepStrictEqual } from 'node:util';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { describeReply, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';

export type Values = Map<string, string>;

/** A command or a transaction, with what it does to the values and what it then replies. */
export interface Step {
  readonly commands: readonly Command[];
  readonly run: (values: Values) => PlainReply;
}

/** Keys that only one client uses, so that only one reply is right for each of its commands. */
export class OwnedKeys {
  /** The hash tags of the present keys. */
  tags: readonly string[] = [];
  readonly #prefix: string;
  #values: Values = new Map();
  #sent: Promise<readonly [Step, Call]>[] = [];
  /** The last calls, as evidence. */
  #calls: Call[] = [];
  #serial = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
    this.#takeFreshKeys();
  }

  nextValue(): string {
    return `${++this.#serial};`;
  }

  /** Writes the steps at once, and does not wait for their replies. */
  send(client: SimulatedClient, steps: readonly Step[]): void {
    const calls = client.pipeline(steps.flatMap(({ commands }) => commands));
    let end = 0;
    for (const step of steps) {
      end += step.commands.length;
      const last = end - 1;
      this.#sent.push(calls.then((all) => [step, all[last] as Call]));
    }
  }

  /** Waits for the replies to all steps, and checks them. */
  async check(): Promise<void> {
    for (const [step, call] of await Promise.all(this.#sent.splice(0))) {
      this.#calls = [...this.#calls.slice(-12), call];
      if (call.outcome.kind === 'refused') continue;
      // Such a write may still take effect at any time.
      if (call.outcome.kind === 'unknown') return this.#takeFreshKeys();
      const due = step.run(this.#values);
      if (isDeepStrictEqual(call.outcome.value, due) || lacksOnlyRead(call, due)) continue;
      const text = `the last of these must get ${describeReply(due)}`;
      throw violationBy('order of a connection', text, ...this.#calls);
    }
  }

  #takeFreshKeys(): void {
    const serial = ++this.#serial;
    this.tags = ['x', 'y', 'z'].map((one) => `{${this.#prefix}:${serial}:${one}}`);
    this.#values = new Map();
  }
}

/** Models APPEND. */
export function append(values: Values, key: string, value: string): number {
  const whole = (values.get(key) ?? '') + value;
  values.set(key, whole);
  return whole.length;
}

/** A node whose disk fails gives the read of a transaction an error, and still runs its write. */
function lacksOnlyRead(call: Call, due: unknown): boolean {
  const [written, read] = [replyOf(call)].flat() as unknown[];
  const isUnreadable = read instanceof ErrorReply && read.line.startsWith('IOERR');
  return call.command[0] === 'EXEC' && isUnreadable && written === [due].flat()[0];
}
