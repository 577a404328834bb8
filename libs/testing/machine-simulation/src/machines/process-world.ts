import type { Randomness } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { ProcessWorld } from '@kiwi/kiwi-server/processes';
import type { ProcessView } from '@kiwi/redis-server';
import { keys, withKeyFile } from '../backup/key-files.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import type { Surroundings } from './surroundings.ts';

const gibibyte = 2 ** 30;

/** Everything outside the node of one simulated process. */
export function processWorld(
  process: SimulatedProcess,
  random: SeededRandom,
  { network, backupStore, serving, plan }: Surroundings,
): ProcessWorld {
  const { machine, loop } = process;
  const { uptimeMs, serial } = machine.processAges;
  return {
    clock: machine.clock.attach(loop, uptimeMs),
    serialsFrom: serial,
    random: randomnessOf(random),
    disk: withKeyFile(machine.disk.attach(loop), () =>
      backupStore.hasRotated(machine.id) ? keys.rotated : keys.former,
    ),
    network: network.attach(machine.host, loop),
    sockets: network.sharingOf(loop),
    // A run has few clients, and their sockets are lent all the same.
    busyClientsMin: 1,
    openBackupTarget: backupStore.attach(loop),
    process: {
      heapLimitBytes: machine.heapLimitBytes,
      memoryBytes: machine.memoryBytes,
      configuredHeapBytes: null,
      // The real heap belongs to all machines, and differs between two runs of a seed.
      liveHeapBytes: () => 0,
      openFilesLimit: 65_536,
      env: {},
      argv: machine.argv,
      program: null,
      isOwn: false,
      crash: (error) => process.exit(error),
    },
    processView: processView(machine),
    ...(plan.disk !== null && { runLimits: plan.disk.limits }),
    ...(plan.resharding !== null && { moveLimits: plan.resharding.limits }),
    // Short queries then meet writes between their slices.
    searchPace: { stepsPerSlice: 8 },
    startThread: null,
    stopSignal: process.stopSignal,
    watchLoading: () => ({ exceeded: new Promise(() => undefined), stop: () => undefined }),
    reportReady: () => undefined,
    onServing: (server) => {
      process.server = server;
      // The HTTP server of Node.js has a real timer, which would keep the dead node in memory.
      loop.onEnd(() => void server.components.admin.close());
      serving(server, process);
    },
    exit: (status) => process.exit(new ForcedExit(status)),
  };
}

/** The process has given up a graceful stop. */
export class ForcedExit extends Error {
  constructor(status: number) {
    super(`exit status ${status}`);
  }
}

export function randomnessOf(random: SeededRandom): Randomness {
  return {
    next: () => random.next(),
    bytes: (length) => Buffer.from(Array.from({ length }, () => random.below(256))),
  };
}

function processView({
  host,
  heapLimitBytes,
  memoryBytes,
}: SimulatedProcess['machine']): ProcessView {
  const used = gibibyte / 16;
  return {
    pid: 1,
    executable: '/usr/bin/node',
    system: 'simulated',
    nodeVersion: 'simulated',
    cpuUsage: () => ({ user: 0, system: 0 }),
    memoryUsage: () => ({ rss: used, heapUsed: used, heapTotal: used, external: 0 }),
    heapLimitBytes: () => heapLimitBytes,
    machineMemoryBytes: () => memoryBytes,
    replyPoolBytes: () => 0,
    heapReport: () => [],
    collectGarbage: () => undefined,
    keepHeapTight: () => undefined,
    shrinkWhenIdle: () => undefined,
    eventLoop: () => ({ cycles: 0, busyMs: 0 }),
    freeCores: () => 0,
    throttledShare: () => 0,
    ownAddresses: () => ['127.0.0.1', host],
  };
}
