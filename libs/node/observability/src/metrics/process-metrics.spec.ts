import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from '@jest/globals';
import { Registry } from '@prometheus-io/client';
import { registerProcessMetrics } from './process-metrics.ts';

describe('the metrics of the process', () => {
  it('show that the event loop was blocked', async () => {
    const registry = new Registry();
    registerProcessMetrics(registry);
    const scrapeLongest = async () =>
      Number(/^nodejs_eventloop_lag_max_seconds (.+)$/m.exec(await registry.metrics())?.[1]);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 160);
    // Timers fire in order, so the overdue sample comes before this one ends.
    await sleep(1);

    expect(await scrapeLongest()).toBeGreaterThan(0.05);
  });

  it('do not keep the registry of a stopped node in memory', async () => {
    const registry = new WeakRef(new Registry());
    registerProcessMetrics(registry.deref() as Registry);
    await sleep(1);
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();

    expect(registry.deref()).toBeUndefined();
  });
});
