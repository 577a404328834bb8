import type { SendHandle } from 'node:child_process';
import { createLogger } from '@kiwi/observability';
import type { StartMessage, SupervisorLink } from '@kiwi/shard-node';
import { realProcessWorld } from '../../node-process/process-world.ts';
import { onHangUp, stopSignal } from '../../signals.ts';
import { runShard } from './run-shard.ts';

const parent: SupervisorLink = {
  tell: (message, handle) =>
    void process.send?.(message, handle as SendHandle, {}, () => undefined),
  onMessage: (listener) => void process.on('message', listener as NodeJS.MessageListener),
};

/** Asks the parent of this process which shard to run, and runs it. */
export async function serveSupervisor(onServing: () => void): Promise<void> {
  // Nobody could stop this process without its supervisor. Acknowledged data is on the disk.
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  onHangUp(() => undefined);
  parent.tell({ type: 'hello' });
  await new Promise((resolve) => {
    process.once('message', (start: StartMessage) => resolve(runAs(start, onServing)));
  });
}

async function runAs(start: StartMessage, onServing: () => void): Promise<void> {
  // CONFIG REWRITE checks its result together with the flags.
  process.argv.splice(2, Infinity, ...start.argv);
  const logger = createLogger(start.configuration.log);
  parent.onMessage((message) => message.type === 'log' && Object.assign(logger, message.log));
  const world = realProcessWorld(stopSignal(), onServing);
  await runShard(start, parent, logger, world).finally(() => logger.close());
}
