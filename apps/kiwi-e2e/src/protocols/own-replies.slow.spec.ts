import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import { ask, KiwiCluster, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { CertificateAuthority } from '../security/certificate-authority.ts';

type Exchange = readonly [command: readonly string[], reply: string];

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const array = (texts: readonly string[]) => `*${texts.length}\r\n${texts.map(bulk).join('')}`;

/** A client with keys of its own, so it knows each byte that it must receive. */
class Owner {
  readonly #name: string;
  readonly #random: SeededRandom;
  readonly #strings = new Map<string, string>();
  readonly #hashes = new Map<string, Map<string, string>>();
  readonly #lists = new Map<string, string[]>();
  #version = 0;

  constructor(name: string, random: SeededRandom) {
    this.#name = name;
    this.#random = random;
  }

  /** Each read is followed at once by a write to the same bytes of the arena. */
  pipeline(steps: number): Exchange[] {
    return Array.from({ length: steps }, () => {
      const key = `${this.#name}:${this.#random.below(12)}`;
      if (this.#random.chance(0.5)) return this.#string(`string:${key}`);
      return this.#random.chance(0.5) ? this.#hash(`hash:${key}`) : this.#list(`list:${key}`);
    }).flat();
  }

  /** Replies of 8 MB, which exceed the buffers of the system. */
  flood(): Exchange[] {
    const value = this.#value(16_000);
    const read: Exchange = [['GET', this.#name], bulk(value)];
    return [[['SET', this.#name, value], '+OK\r\n'], ...new Array<Exchange>(500).fill(read)];
  }

  /** The same length overwrites in place. Another one leaves a gap, which starts compaction. */
  #string(key: string): Exchange[] {
    const old = this.#strings.get(key);
    const lengthMax = this.#random.pick([30, 400, 16_000, 16_000, 16_000, 40_000]);
    const isInPlace = old !== undefined && this.#random.chance(0.3);
    const value = this.#value(isInPlace ? old.length : this.#random.below(lengthMax));
    this.#strings.set(key, value);
    return [
      [['GET', key], old === undefined ? '$-1\r\n' : bulk(old)],
      [['SET', key, value], '+OK\r\n'],
    ];
  }

  #hash(key: string): Exchange[] {
    const hash = this.#hashes.get(key) ?? new Map<string, string>();
    const field = `field${this.#random.below(8)}`;
    const value = this.#element();
    const exchanges: Exchange[] = [
      [['HGETALL', key], array([...hash].flat())],
      [['HSET', key, field, value], hash.has(field) ? ':0\r\n' : ':1\r\n'],
    ];
    this.#hashes.set(key, hash.set(field, value));
    return exchanges;
  }

  #list(key: string): Exchange[] {
    const list = this.#lists.get(key) ?? [];
    this.#lists.set(key, list);
    const read: Exchange = [['LRANGE', key, '0', '-1'], array(list)];
    if (list.length > 8) return [read, [['RPOP', key], bulk(list.pop() as string)]];
    const value = this.#element();
    return [read, [['LPUSH', key, value], `:${list.unshift(value)}\r\n`]];
  }

  #element(): string {
    return this.#value(this.#random.pick([3, 20, 20, 200, 600]));
  }

  #value(length: number): string {
    return ''.padEnd(length, `${this.#name}\xff${this.#version++} `);
  }
}

async function expectReplies(socket: Socket, exchanges: Exchange[], random: SeededRandom) {
  const expected = Buffer.from(exchanges.map(([, reply]) => reply).join(''), 'latin1');
  let at = 0;
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    const received = chunk as Buffer;
    const wanted = expected.subarray(at, (at += received.length));
    if (!received.equals(wanted))
      expect(received.toString('latin1')).toBe(wanted.toString('latin1'));
    if (at >= expected.length) break;
    if (random.chance(0.1)) await sleep(random.below(5));
  }
  expect(at).toBe(expected.length);
}

needs(describe, 'openssl')('beside slow readers, TLS, overwrites and compaction', () => {
  let directory: string;
  let cluster: KiwiCluster;

  afterEach(async () => {
    await cluster.destroy();
    rmSync(directory, { recursive: true });
  });

  it.each([
    ['one node', 1, []],
    ['three nodes', 3, []],
    ['shards', 1, ['--shards=2', secretFlag]],
    ['data on disk', 1, ['--storage-memory-bytes=0']],
  ])('no client gets stale or foreign bytes from %s', async (_, nodes, flags) => {
    directory = mkdtempSync(join(tmpdir(), 'kiwi-replies-'));
    const authority = new CertificateAuthority(directory);
    const { certificate, key } = authority.issue('node');
    const tls = [`--tls-certificate=${certificate}`, `--tls-key=${key}`];
    tls.push(`--tls-ca=${authority.certificate}`, '--tls-clients=allowed');
    cluster = await KiwiCluster.start(nodes, [...flags, ...tls, '--checkpoint-log-bytes=4mb']);
    const ca = readFileSync(authority.certificate);
    const seeds = new SeededRandom(Number(process.env['TEST_SEED'] ?? 1));

    const run = async (number: number): Promise<void> => {
      const name = `client${number}`;
      const owner = new Owner(name, seeds.fork());
      const pace = seeds.fork();
      const address = { host: '127.0.0.1', port: cluster.node(number % nodes).port };
      const socket = number % 2 === 0 ? connect(address) : connectTls({ ...address, ca });
      const hasUnreadOutput = async () =>
        new RegExp(`name=${name} .* omem=[1-9]`).test(String(await ask(address, 'CLIENT', 'LIST')));
      try {
        for (let round = 0; round < inSoak(240, 24); round++) {
          const stalls = round % 12 === number;
          const exchanges: Exchange[] = [
            [['CLIENT', 'SETNAME', name], '+OK\r\n'],
            ...(stalls ? owner.flood() : []),
            ...owner.pipeline(40),
          ];
          socket.write(Buffer.concat(exchanges.map(([command]) => encodeCommand(command))));
          if (stalls && round < 12) await waitUntil(`${name} is behind`, hasUnreadOutput);
          await expectReplies(socket, exchanges, pace);
        }
      } finally {
        socket.destroy();
      }
    };
    await Promise.all([0, 1, 2, 3, 4, 5].map(run));
  });
});
