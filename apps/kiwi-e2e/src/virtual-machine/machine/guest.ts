import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { sleep } from '@kiwi/test-cluster';
import type { ProgramResult } from '@kiwi/test-cluster';

/** Emulation is ten or more times slower than the host. */
const defaultSeconds = 600;

const secrets = `export KIWI_REQUIREPASS=password-of-the-test REDISCLI_AUTH=password-of-the-test
export KIWI_CLUSTER_SECRET=cluster-secret-of-the-test`;

/** Runs Bash scripts as root in the virtual machine, through `virtual-machine/agent.sh`. */
export class Guest {
  readonly #serialPort: Duplex;
  readonly #lines: AsyncIterator<string, undefined>;

  constructor(serialPort: Duplex) {
    this.#serialPort = serialPort;
    this.#lines = createInterface({ input: serialPort })[Symbol.asyncIterator]();
  }

  async booted(): Promise<void> {
    await this.#lineAfter('ready');
  }

  /** A script stops at its first command that fails. Its environment has Kiwi's secrets. */
  async attempt(script: string, seconds = defaultSeconds): Promise<ProgramResult> {
    const id = randomUUID();
    const encoded = Buffer.from(`${secrets}\n${script}`).toString('base64');
    this.#serialPort.write(`${id} ${seconds} ${encoded}\n`);
    const [code, output = ''] = (await this.#lineAfter(`${id} `)).split(' ');
    return { code: Number(code), output: Buffer.from(output, 'base64').toString().trim() };
  }

  /** Returns the output, and rejects if the script fails. */
  async run(script: string, seconds = defaultSeconds): Promise<string> {
    const { code, output } = await this.attempt(script, seconds);
    if (code !== 0) throw new Error(`${script}\nended with ${code}:\n${output}`);
    return output;
  }

  /** Repeats a script until it succeeds, and returns that output. */
  async until(script: string): Promise<string> {
    const deadline = performance.now() + 1000 * defaultSeconds;
    for (;;) {
      const { code, output } = await this.attempt(script);
      if (code === 0) return output;
      if (performance.now() > deadline) throw new Error(`${script}\nstill fails:\n${output}`);
      await sleep(2_000);
    }
  }

  async #lineAfter(prefix: string): Promise<string> {
    for (;;) {
      const { value } = await this.#lines.next();
      if (value === undefined) throw new Error('The virtual machine has stopped.');
      if (value.startsWith(prefix)) return value.slice(prefix.length);
    }
  }
}
