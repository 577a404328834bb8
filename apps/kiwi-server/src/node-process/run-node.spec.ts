import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, it, jest } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { initialState, MemberLifecycle } from '@kiwi/membership';
import { KiwiServer } from '../assembly/kiwi-server.ts';
import { realWorld } from '../assembly/world.ts';
import type { ProcessWorld } from './process-world.ts';
import { runNode } from './run-node.ts';

afterEach(() => void jest.restoreAllMocks());

function event<T>(): [Promise<T>, (value: T) => void] {
  let happen: (value: T) => void = () => undefined;
  return [new Promise((resolve) => (happen = resolve)), happen];
}

it.each([true, false])('reports readiness only if the replay ends: %s', async (isReplayed) => {
  const [loaded, load] = event<void>();
  const [stopSignal, stop] = event<string>();
  const [serving, onServing] = event<KiwiServer>();
  const [never] = event<never>();
  const start = { origin: 'own', hasShards: false, isReplacement: false } as const;
  const lifecycle = new MemberLifecycle(initialState(start));
  const components = { redis: { finishJobs: jest.fn() } };
  const server = { lifecycle, components, loaded, stop: () => load() } as unknown as KiwiServer;
  jest.spyOn(KiwiServer, 'start').mockResolvedValue(server);
  const reportReady = jest.fn();
  const world = {
    disk: realWorld().disk,
    clock: { schedule: jest.fn() },
    stopSignal,
    onServing,
    reportReady,
    watchLoading: () => ({ exceeded: never, stop: jest.fn() }),
  } as unknown as ProcessWorld;
  const configuration = parseConfig({ env: {}, argv: ['--data-dir=no-such-directory'] });
  const running = runNode(configuration, silentLogger, world);
  await serving;
  if (isReplayed) load();
  await nextTurn();
  stop('SIGTERM');
  await running;
  expect(reportReady).toHaveBeenCalledTimes(isReplayed ? 1 : 0);
});
