import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import { rejoinWithShards } from '@kiwi/membership';
import type { MemberEvent } from '@kiwi/membership';
import type { ShardNode } from '@kiwi/shard-node';
import { KiwiServer } from '../assembly/kiwi-server.ts';
import type { ProcessWorld } from './process-world.ts';

/** Time for a worker to finish its job. By default, Docker kills a process after ten seconds. */
const jobMs = 8_000;
/** Maximum time for a graceful stop before the process ends anyway. */
export const stopTimeoutMs = 15_000 + jobMs;

/** The process around a member. The optional parts are those of a shard. */
export interface MemberProcess {
  readonly shard: ShardNode | null;
  /** Chooses the member that runs next. */
  nextConfiguration(): Configuration;
  /** The ports are open. It is not called for a member that replaces another. */
  started?(): void;
  /** The data are in memory, and the member goes on running. */
  loaded(): void;
  /** A member serves. Resolves with the first event for it that its own parts do not report. */
  follow?(): Promise<MemberEvent>;
  /** Returns a test of whether the workers at the machine's other processes are done. */
  jobsOfOthers?(): () => boolean;
}

interface Run {
  readonly server: KiwiServer;
  /** Rejects if the data do not fit into memory. */
  readonly exceeded: Promise<never>;
}

/** Runs the members of a process one after the other, and ends each as its state says. */
export async function runMember(
  process: MemberProcess,
  logger: Logger,
  world: ProcessWorld,
): Promise<void> {
  const signalled = world.stopSignal.then((signal): MemberEvent => ({ type: 'signalled', signal }));
  let run = await start(process, logger, world);
  while (run !== null) {
    const { server, exceeded } = run;
    const { lifecycle } = server;
    world.onServing(server);
    const fromOutside = [signalled, process.follow?.() ?? signalled];
    const first = await Promise.race([lifecycle.ended, exceeded, ...fromOutside]);
    if ('type' in first) lifecycle.dispatch(first);
    const end = await lifecycle.ended;
    if (end.action === 'stop') return stop(server, end.reason, process, world);
    if (end.action === 'replace') {
      run = { server: await server.replaceBy(process.nextConfiguration()), exceeded };
      continue;
    }
    await server.stop(end.reason);
    if (lifecycle.state.end?.action === 'rejoinWithShards') {
      logger.warn('rejoining_with_shards');
      return rejoinWithShards(process.nextConfiguration(), world);
    }
    run = await start(process, logger, world);
  }
}

/** Resolves with null if a signal comes first. */
async function start(
  process: MemberProcess,
  logger: Logger,
  world: ProcessWorld,
): Promise<Run | null> {
  const loading = world.watchLoading();
  const starting = KiwiServer.start(process.nextConfiguration(), logger, world, process.shard);
  const server = await Promise.race([world.stopSignal, loading.exceeded, starting]);
  if (typeof server === 'string') {
    // Stop immediately, because loading may take long and leaves nothing to complete.
    logger.info('start_cancelled', { reason: server });
    return null;
  }
  process.started?.();
  void server.loaded.then(() => {
    loading.stop();
    // It also resolves for a node that has stopped or failed in its replay.
    if (server.lifecycle.state.end === null) process.loaded();
  });
  return { server, exceeded: loading.exceeded };
}

/** @throws the reason, if it is an error */
async function stop(
  server: KiwiServer,
  reason: string | Error,
  process: MemberProcess,
  world: ProcessWorld,
): Promise<void> {
  const areOthersDone = process.jobsOfOthers?.();
  world.clock.schedule(stopTimeoutMs, () => world.exit(1));
  if (typeof reason === 'string') await server.components.redis.finishJobs(jobMs, areOthersDone);
  await server.stop(typeof reason === 'string' ? reason : reason.message);
  if (typeof reason !== 'string') throw reason;
}
