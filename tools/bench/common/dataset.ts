import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { withClient } from './client.ts';
import { fill, repeating } from './command-load.ts';
import { frame, keyOf, randomBelow } from './commands.ts';
import { combine } from './recorder.ts';

const sampleSize = 1_000;
const keysPerDeletion = 100;

/** Numbered keys of one or more kinds (see kinds.ts), and the commands that work on them. */
export class Dataset {
  #parts;

  /** @param parts pairs of a kind and the number of its keys */
  constructor(...parts) {
    this.#parts = parts;
  }

  get keys() {
    return this.#parts.reduce((sum, [, count]) => sum + count, 0);
  }

  /** The first keys of each kind, or more of them. */
  scaled(factor) {
    const scale = ([kind, count]) => [kind, Math.max(1, Math.round(count * factor))];
    return new Dataset(...this.#parts.map(scale));
  }

  /**
   * Creates the keys, except those of a smaller set that the server has already.
   *
   * @param {Dataset | null} present
   */
  async fill(port, present = null) {
    const runs = [];
    for (const [i, [kind, to]] of this.#parts.entries()) {
      const from = present === null ? 0 : present.#parts[i][1];
      const framesOf = (n) => kind.create(keyOf(n, kind.prefix), n);
      runs.push(await fill({ port, from, to, framesOf }));
    }
    return combine(runs);
  }

  /** Creates the keys in one burst, as fast as the server reads them. */
  async pipe(port) {
    const commands = this.#parts.flatMap(([kind, length]) =>
      Array.from({ length }, (_, n) => Buffer.from(kind.create(keyOf(n, kind.prefix), n).join(''))),
    );
    const client = spawn('redis-cli', ['-p', `${port}`, '--pipe'], {
      stdio: ['pipe', 'ignore', 2],
    });
    // A client that ends early also reports that by its status.
    client.stdin.on('error', () => undefined).end(Buffer.concat(commands));
    const [status] = await once(client, 'exit');
    if (status !== 0) throw new Error(`redis-cli --pipe has failed on port ${port}.`);
  }

  /** A `commandsOf` that writes to random keys, equally often to each kind. */
  get writes() {
    return repeating(() => {
      const [kind, count] = this.#parts[randomBelow(this.#parts.length)];
      const n = randomBelow(count);
      return kind.write(keyOf(n, kind.prefix), n);
    });
  }

  /** Keeps every tenth key, so that the freed memory is scattered. */
  async deleteNineOfTen(port) {
    for (const [{ prefix }, count] of this.#parts) {
      const framesOf = (batch) => {
        const numbers = Array.from(
          { length: keysPerDeletion },
          (_, i) => batch * keysPerDeletion + i,
        );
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
  async verify(port, { step = 1 } = {}) {
    await withClient(port, async (client) => {
      for (const [kind, count] of this.#parts) {
        const kept = Math.ceil(count / step);
        const sample = Array.from({ length: Math.min(kept, sampleSize) }, () => randomBelow(kept));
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
