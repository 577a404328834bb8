import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const source = fileURLToPath(new URL('../../src/names/getaddrinfo.c', import.meta.url));
const words = (...values: number[]) => Buffer.from(values.flatMap((one) => [one >> 8, one & 255]));

/** Answers all look-ups of the processes that have its `variables`. None leaves the machine. */
export class TestNames {
  /** The answer to every SRV query. */
  targets: readonly { readonly host: string; readonly port: number }[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), 'kiwi-names-'));
  readonly #library = join(this.#folder, 'getaddrinfo.so');
  readonly #server = createSocket('udp4', (query, { port, address }) => {
    this.#server.send(this.#answer(query), port, address);
  });

  async start(): Promise<void> {
    execFileSync('gcc', ['-shared', '-fPIC', '-o', this.#library, source, '-ldl']);
    await once(this.#server.bind(0, '127.0.0.1'), 'listening');
    const servers = JSON.stringify([`127.0.0.1:${this.#server.address().port}`]);
    writeFileSync(
      join(this.#folder, 'servers.cjs'),
      `require('node:dns').promises.setServers(${servers});`,
    );
  }

  get variables(): Record<string, string> {
    const NODE_OPTIONS = `--require ${JSON.stringify(join(this.#folder, 'servers.cjs'))}`;
    return { LD_PRELOAD: this.#library, TEST_NAMES: this.#folder, NODE_OPTIONS };
  }

  /** Without addresses, the look-up fails after the delay. */
  set(name: string, delayMs: number, ...addresses: string[]): void {
    const file = join(this.#folder, name);
    writeFileSync(`${file}.new`, [delayMs, ...addresses].join(' '));
    renameSync(`${file}.new`, file);
  }

  stop(): void {
    this.#server.close();
    rmSync(this.#folder, { recursive: true });
  }

  /** The format is that of RFC 1035 and RFC 2782. */
  #answer(query: Buffer): Buffer {
    const isAnswer = 0x8180;
    const nameInQuestion = 0xc00c;
    const srv = 33;
    const internet = 1;
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const records = this.targets.flatMap(({ host, port }) => {
      const labels = [...host.split('.'), ''].map((one) => String.fromCharCode(one.length) + one);
      const data = Buffer.concat([words(0, 0, port), Buffer.from(labels.join(''))]);
      return [words(nameInQuestion, srv, internet, 0, 0, data.length), data];
    });
    const header = words(query.readUInt16BE(0), isAnswer, 1, this.targets.length, 0, 0);
    return Buffer.concat([header, question, ...records]);
  }
}
