import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { KiwiProcess } from '@kiwi/test-cluster';
import type { Stage } from '../../stage/stage.ts';
import type { ProbeRequest } from './probe-program.ts';

const programs = new URL('../../../../dist/soak/operations/growth/', import.meta.url);

/** The driver's side of `probe-program.ts`. */
export class Probes {
  readonly #stage: Stage;
  readonly #folder: string;
  #leadMs = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#folder = join(stage.cluster.directory, 'probes');
    mkdirSync(this.#folder);
    this.#writeClock();
  }

  /** The flags of Node.js that give a node its probes. A supervisor passes them on. */
  flagsOf(node: KiwiProcess): string[] {
    const { nemesis, plan } = this.#stage;
    const query = new URLSearchParams({ folder: this.#folder, node: `${nemesis.idOf(node)}` });
    const names = [`probe-program.js?${query}`, ...(plan.plantedLeak ? ['leak-program.js'] : [])];
    return names.map((name) => `--import=${new URL(name, programs).href}`);
  }

  /** Asks each process of a node in turn. The answers are by names such as `node 1, shard 0`. */
  async ask<T>(node: KiwiProcess, request: ProbeRequest): Promise<Map<string, T>> {
    const id = this.#stage.nemesis.idOf(node);
    const shards = node.ports.length > 1 ? [...node.ports.keys()] : [];
    const processes = [
      ['main', shards.length > 0 ? `node ${id}, supervisor` : `node ${id}`] as const,
      ...shards.map((shard) => [shard, `node ${id}, shard ${shard}`] as const),
    ];
    const answers = new Map<string, T>();
    // An idle supervisor would keep the memory that a snapshot takes, which looks like growth.
    const first = request === 'snapshot' && shards.length > 0 ? 1 : 0;
    for (const [file, name] of processes.slice(first)) {
      const socket = connect(join(this.#folder, `${id}.${file}.sock`));
      socket.write(request);
      answers.set(name, JSON.parse(await text(socket)) as T);
    }
    return answers;
  }

  /** Puts the wall clocks of all processes forward, also of those that start later. */
  async skip(ms: number): Promise<void> {
    this.#leadMs += ms;
    this.#writeClock();
    const running = this.#stage.nemesis.machines.filter((node) => node.running);
    await Promise.all(running.map((node) => this.ask(node, 'clock')));
  }

  /** Writes a file that helps to explain a failure. */
  keep(name: string, content: string): void {
    writeFileSync(join(this.#folder, name), content);
  }

  #writeClock(): void {
    const path = join(this.#folder, 'clock');
    writeFileSync(`${path}.new`, String(this.#leadMs));
    renameSync(`${path}.new`, path);
  }
}
