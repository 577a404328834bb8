import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from './free-ports.ts';
import { KiwiProcess, shardCountOf } from './kiwi-process.ts';
import { memberFlags } from './members.ts';
import { waitUntil } from './wait-until.ts';

/** Runs the suites that were written for one shard with several. */
export const testShards = Number(process.env['TEST_SHARDS'] ?? 1);
/** The oracle and the crash test then go to the leader of each slot, in mode `redirect`. */
export const testsClusterClient = process.env['TEST_CLIENT'] === 'cluster';
/** Runs the suites with their data on disk, and this budget. */
const testMemoryBytes = process.env['TEST_MEMORY_BYTES'];
/** One checkpoint follows the other, so that reads come from runs and not from changed records. */
const diskFlags = [`--storage-memory-bytes=${testMemoryBytes}`, '--checkpoint-log-bytes=1024'];
/** Runs the suites with I/O threads. */
const testIoThreads = process.env['TEST_IO_THREADS'];
export const secretFlag = '--cluster-secret=the-secret-of-the-tests';
/** A command then outlasts a failover or a restart on a starved host. The soak has the default. */
export const patientFlags =
  process.env['TEST_SOAK'] === 'yes' ? [] : ['--server-request-timeout-ms=20000'];
/** A stall of two seconds then causes no election. The first election takes longer, too. */
export const calmFlags = [
  '--cluster-election-timeout-min-ms=2500',
  '--cluster-election-timeout-max-ms=3500',
];

/** Whether these flags give a member passwords or users, but not the secret that it then needs. */
function lacksSecret(flags: readonly string[]): boolean {
  const has = (name: RegExp) => flags.some((flag) => name.test(flag));
  return has(/^--(server-)?(requirepass|users?|acl-?file)\b/) && !has(/^--cluster-secret/);
}

/** A cluster whose nodes run in their own processes, with data in a temporary directory. */
export class KiwiCluster {
  readonly nodes: readonly KiwiProcess[];
  /** The directory of the nodes' data. */
  readonly directory: string;

  constructor(nodes: readonly KiwiProcess[], directory: string) {
    this.nodes = nodes;
    this.directory = directory;
  }

  /** With `count` 1, starts a standalone node. The nodes get {@link patientFlags} first. */
  static async start(count: number, flags: readonly string[] = []): Promise<KiwiCluster> {
    const cluster = await KiwiCluster.prepared(count, [...patientFlags, ...flags]);
    try {
      await cluster.launch();
      return cluster;
    } catch (error) {
      await cluster.destroy();
      throw error;
    }
  }

  /**
   * A cluster whose processes are not started yet.
   *
   * @param givenById further flags for single members
   */
  static async prepared(
    count: number,
    given: readonly string[] = [],
    givenById: Readonly<Record<number, readonly string[]>> = {},
  ): Promise<KiwiCluster> {
    const flags = [
      ...(testShards > 1 ? [`--shards=${testShards}`, secretFlag] : []),
      ...(testsClusterClient ? ['--server-mode=redirect'] : []),
      ...(testMemoryBytes === undefined ? [] : diskFlags),
      ...(testIoThreads === undefined ? [] : [`--io-threads=${testIoThreads}`]),
      ...given,
    ];
    if (count > 1 && lacksSecret([...flags, ...Object.values(givenById).flat()]))
      flags.push(secretFlag);
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-e2e-'));
    const ports = await freePorts(count, shardCountOf(flags));
    const nodes = ports.map((port, i) => {
      const own =
        count === 1
          ? ['--cluster-enabled=false', `--cluster-data-dir=${directory}`]
          : memberFlags(i + 1, ports, directory);
      return new KiwiProcess(port, [
        `--port=${port}`,
        '--binding=127.0.0.1',
        ...own,
        ...flags,
        ...(givenById[i + 1] ?? []),
      ]);
    });
    return new KiwiCluster(nodes, directory);
  }

  /** Starts all processes and waits until they serve. */
  async launch(): Promise<void> {
    for (const node of this.nodes) node.launch();
    await Promise.all(this.nodes.map((node) => node.ready()));
  }

  node(index: number): KiwiProcess {
    const node = this.nodes[index];
    if (node === undefined) throw new Error(`there is no node ${index}`);
    return node;
  }

  /** The node that the running nodes agree is the leader. */
  leader(timeoutMs?: number): Promise<KiwiProcess> {
    const agreed = async (): Promise<KiwiProcess | null> => {
      const running = this.nodes.filter((node) => node.running);
      const statuses = await Promise.all(running.map((node) => node.status()));
      const leaders = new Set(statuses.map((status) => status.leader_id));
      const [id] = leaders;
      if (leaders.size !== 1 || id === null || id === undefined) return null;
      const leader = this.node(id - 1);
      return leader.running ? leader : null;
    };
    return waitUntil('the running nodes agree on a leader', agreed, timeoutMs);
  }

  async followers(): Promise<KiwiProcess[]> {
    const leader = await this.leader();
    return this.nodes.filter((node) => node !== leader && node.running);
  }

  /** kill -9 of all nodes. */
  async kill(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
  }

  /** Ends all nodes, and writes their output beside their data. Returns the directory. */
  async keepFiles(): Promise<string> {
    await this.kill();
    for (const [i, { output }] of this.nodes.entries()) {
      await writeFile(join(this.directory, `node-${i + 1}.log`), output);
    }
    return this.directory;
  }

  /** Ends all nodes and removes their data. */
  async destroy(): Promise<void> {
    await this.kill();
    await rm(this.directory, { recursive: true, force: true });
  }
}
