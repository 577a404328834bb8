import { findLeader, freePorts, memberFlags, waitUntil } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { freePort } from './ports.ts';
import { processorSecondsOf } from './processes.ts';
import { pause } from './program.ts';
import { Server } from './server.ts';
import type { Launch } from './server.ts';

/** Kiwi may begin a last checkpoint when writes have paused for two seconds. */
const fullRest = { quietMs: 2_750, quietStepMs: 250 };
/** The share of a core below which a server is idle. Heartbeats and digests take up to half. */
const idleShare = 0.16;
const restMsMax = 120_000;

/** The servers that hold one set of data: a Redis, a Kiwi node, or the members of a cluster. */
export class Deployment {
  servers;

  constructor(servers: Server[]) {
    this.servers = servers;
  }

  get ports() {
    return this.servers.map(({ port }) => port);
  }

  static async redis(directory: string) {
    return new Deployment([Server.durableRedis(await freePort(), directory)]);
  }

  static async kvrocks(directory: string) {
    return new Deployment([Server.kvrocks(await freePort(), directory)]);
  }

  static async kiwi(directory: string, nodes: number, flags: string[], launch?: Launch) {
    const ports = await freePorts(nodes);
    if (nodes === 1) return new Deployment([Server.kiwi(at(ports, 0), directory, flags, launch)]);
    const flagsOf = (id: number) => [...memberFlags(id, ports, directory), ...flags];
    return new Deployment(
      ports.map((port, i) => Server.node(port, directory, flagsOf(i + 1), launch)),
    );
  }

  /** Resolves with the milliseconds until every server has answered a write. */
  async start() {
    return Math.max(...(await Promise.all(this.servers.map((server) => server.start()))));
  }

  /** The only server, or the one that leads now. */
  async leader() {
    if (this.servers.length === 1) return at(this.servers, 0);
    const { ports } = this;
    const leader = await waitUntil('the nodes have a leader', () => findLeader(ports), 60_000);
    return at(this.servers, leader.node_id - 1);
  }

  /** The CPU time so far, of all threads and processes. */
  processorSeconds() {
    return processorSecondsOf(this.servers.map(({ processId }) => processId));
  }

  /**
   * Waits until the servers have done the work that a load left behind, such as checkpoints and
   * garbage collection. Resolves with the CPU time after the last of that work.
   */
  async rest({ quietMs, quietStepMs } = fullRest): Promise<number> {
    const steps = quietMs / quietStepMs;
    const idleStepSeconds = (idleShare * this.servers.length * quietStepMs) / 1000;
    const marks = [this.processorSeconds()];
    while (marks.length * quietStepMs < restMsMax) {
      await pause(quietStepMs);
      marks.push(this.processorSeconds());
      if (marks.length <= steps) continue;
      if (at(marks, -1) - at(marks, -1 - steps) > steps * idleStepSeconds) continue;
      // A checkpoint that waits for the disk takes no CPU time meanwhile.
      const saving = await Promise.all(this.servers.map((server) => server.isSaving()));
      if (saving.includes(true)) {
        // INFO itself takes CPU time, so it is asked rarely.
        await pause(fullRest.quietStepMs - quietStepMs);
        continue;
      }
      const isWork = (mark: number, i: number) =>
        i === 0 || mark - at(marks, i - 1) > idleStepSeconds;
      return at(marks, marks.findLastIndex(isWork));
    }
    throw new Error(`The server is still busy ${restMsMax / 1000} s after its load has ended.`);
  }

  async kill() {
    await Promise.all(this.servers.map((server) => server.kill()));
  }
}
