import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { at, times } from '../../common/lists.ts';
import { withClient } from './client.ts';
import { fill, repeating } from './command-load.ts';
import { anyOf, frame, keyOf, randomBelow } from './commands.ts';
import type { Kind } from './kinds.ts';
import { combine } from './recorder.ts';
import { sum } from './statistics.ts';

const sampleSize = 1_000;
const keysPerDeletion = 100;

type Part = [kind: Kind, count: number];

/** Numbered keys of one or more kinds (see kinds.ts), and the commands that work on them. */
export class Dataset {
  #parts;

  constructor(...parts: Part[]) {
    this.#parts = parts;
  }

  get keys() {
    return sum(this.#parts.map(([, count]) => count));
  }

  /** The first keys of each kind, or more of them. */
  scaled(factor: number) {
    const scale = ([kind, count]: Part): Part => [kind, Math.max(1, Math.round(count * factor))];
    return new Dataset(...this.#parts.map(scale));
  }

  /** Creates the keys, except those of a smaller set that the server has already. */
  async fill(port: number, present: Dataset | null = null) {
    const runs = [];
    for (const [i, [kind, to]] of this.#parts.entries()) {
      const from = present === null ? 0 : at(present.#parts, i)[1];
      const framesOf = (n: number) => kind.create(keyOf(n, kind.prefix), n);
      runs.push(await fill({ port, from, to, framesOf }));
    }
    return combine(runs);
  }

  /** Creates the keys in one burst, as fast as the server reads them. */
  async pipe(port: number) {
    const commands = this.#parts.flatMap(([kind, length]) =>
      times(length, (n) => Buffer.from(kind.create(keyOf(n, kind.prefix), n).join(''))),
    );
    const client = spawn('redis-cli', ['-p', `${port}`, '--pipe'], {
      stdio: ['pipe', 'ignore', 2],
    });
    // A client that ends early also reports that by its status.
    client.stdin?.on('error', () => undefined).end(Buffer.concat(commands));
    const [status] = await once(client, 'exit');
    if (status !== 0) throw new Error(`redis-cli --pipe has failed on port ${port}.`);
  }

  /** A `commandsOf` that writes to random keys, equally often to each kind. */
  get writes() {
    return repeating(() => {
      const [kind, count] = anyOf(this.#parts);
      const n = randomBelow(count);
      return kind.write(keyOf(n, kind.prefix), n);
    });
  }

  /** Keeps every tenth key, so that the freed memory is scattered. */
  async deleteNineOfTen(port: number) {
    for (const [{ prefix }, count] of this.#parts) {
      const framesOf = (batch: number) => {
        const numbers = times(keysPerDeletion, (i) => batch * keysPerDeletion + i);
        const doomed = numbers.filter((n) => n < count && n % 10 !== 0);
        return doomed.length === 0 ? [] : [frame('DEL', ...doomed.map((n) => keyOf(n, prefix)))];
      };
      await fill({ port, to: Math.ceil(count / keysPerDeletion), framesOf });
    }
  }

  /**
   * Checks the first, the last and random keys of each kind.
   *
   * @param how `step` 10 checks only the kept tenth
   */
  async verify(port: number, { step = 1 } = {}) {
    await withClient(port, async (client) => {
      for (const [kind, count] of this.#parts) {
        const kept = Math.ceil(count / step);
        const sample = times(Math.min(kept, sampleSize), () => randomBelow(kept));
        const checks = [0, kept - 1, ...sample].map(async (i) => {
          const key = keyOf(i * step, kind.prefix);
          if (await kind.isIntact(client, key, i * step)) return;
          throw new Error(`${key} is wrong or missing on port ${port}.`);
        });
        await Promise.all(checks);
      }
    });
  }
}
