import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  freePorts,
  KiwiProcess,
  memberFlags,
  patientFlags,
  runKiwi,
  secretFlag,
} from '@kiwi/test-cluster';
import { Links } from '../partition/links.ts';

const roundTripMs = 60;
const isAtMain = (id: number) => id <= 3;

/** The nodes 1 to 3 at the main site, and the standbys 4 to 6 behind a slow link. */
export class TwoSites {
  readonly directory = mkdtempSync(join(tmpdir(), 'kiwi-e2e-'));
  readonly nodes: KiwiProcess[] = [];
  readonly #links = new Links();
  readonly #flags: readonly string[];
  readonly #shards: number;

  constructor(shards = 1) {
    this.#shards = shards;
    this.#flags = [...patientFlags, secretFlag, `--shards=${shards}`];
  }

  get main(): KiwiProcess[] {
    return this.nodes.slice(0, 3);
  }

  get standbys(): KiwiProcess[] {
    return this.nodes.slice(3, 6);
  }

  async start(standbys = 3): Promise<void> {
    const ports = await freePorts(3 + standbys, this.#shards);
    const joining = (id: number) => [
      ...['--cluster-enabled', '--standby', `--cluster-join=127.0.0.1:${ports[0]}`],
      ...[`--node-id=${id}`, `--data-dir=${this.directory}`, `--port=${ports[id - 1]}`],
    ];
    for (const [i, port] of ports.entries()) {
      const own = i < 3 ? memberFlags(i + 1, ports.slice(0, 3), this.directory) : joining(i + 1);
      this.nodes.push(new KiwiProcess(port, [...own, ...this.#flags]));
    }
    this.#links.delayMsOf = () => roundTripMs / 2;
    await this.#links.reroute(this.nodes, (from, to) => isAtMain(from) !== isAtMain(to));
    for (const site of [this.main, this.standbys]) {
      for (const node of site) node.launch();
      await Promise.all(site.map((node) => node.ready()));
    }
  }

  /** Runs a command against the first node. @throws Error with its output if it fails */
  kiwi(...args: readonly string[]): Promise<string> {
    return outputOf(...args, `--address=127.0.0.1:${this.nodes[0]?.port}`);
  }

  /** What is on its way to the standbys is lost too. */
  async loseMainSite(): Promise<void> {
    this.#links.drop(isAtMain);
    await Promise.all(this.main.map((node) => node.kill()));
    this.#links.heal();
  }

  /** Stops the standbys, and starts a cluster of one from their data. */
  async failOver(): Promise<KiwiProcess> {
    await Promise.all(this.standbys.map((node) => node.kill()));
    const [{ port }] = this.standbys as [KiwiProcess];
    const directory = join(this.directory, 'new');
    const members = `4:127.0.0.1:${port}`;
    await outputOf(
      ...['restore', ...[4, 5, 6].map((id) => join(this.directory, `node-${id}`)), '--supersede'],
      ...[`--members=${members}`, `--data-dir=${directory}${this.#shards > 1 ? '' : '/node-4'}`],
    );
    const flags = ['--cluster-enabled', `--cluster-members=${members}`, `--data-dir=${directory}`];
    const successor = new KiwiProcess(port, [...flags, '--node-id=4', ...this.#flags]);
    this.nodes.push(successor);
    successor.launch();
    await successor.ready();
    return successor;
  }

  async destroy(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    this.#links.close();
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function outputOf(...args: readonly string[]): Promise<string> {
  const { code, output } = await runKiwi(...args);
  if (code !== 0) throw new Error(`kiwi ${args.join(' ')} ended with ${code}: ${output}`);
  return output;
}
