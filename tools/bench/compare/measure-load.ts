import type { Deployment } from '../common/deployment.ts';
import { inTurn } from '../common/statistics.ts';
import type { Clients } from './clients.ts';

interface Target {
  deployment: Deployment;
  port: number;
}

/** The speed of a shared machine changes within a second, so a turn is much shorter. */
const turnMs = 30;
/** With one wave, no request would arrive while the server works on earlier ones. */
const wavesMin = 2;
/** With so little data, no checkpoint waits for a pause of the writes. */
const briefly = { quietMs: 30, quietStepMs: 30 };

/**
 * Warms servers up, and lets them take turns with the same requests. CPU time counts from rest to
 * rest, so each server pays for the checkpoints and the garbage collection that it puts off.
 *
 * @param seconds of the turns of an average server
 * @param warming the time of the warm-up, divided by that of the turns
 */
export async function measureLoad<T extends Target>(
  targets: T[],
  clients: Clients,
  seconds: number,
  warming = 0.5,
) {
  const allMs = 1000 * seconds * targets.length;
  const waves = await warmUp(targets, clients, allMs * warming);
  await Promise.all(targets.map(({ deployment }) => deployment.rest(briefly)));
  const accounts = targets.map((target) => ({
    target,
    before: target.deployment.processorSeconds(),
    ms: 0,
  }));
  let requests = 0;
  for (const target of targets) signal(target, 'SIGSTOP');
  try {
    const endMs = performance.now() + allMs;
    // Both orders occur equally often.
    for (let pass = 0; pass % 2 === 1 || performance.now() < endMs; pass++) {
      const turn = clients.plan(waves);
      requests += turn.requests;
      for (const account of inTurn(pass, accounts)) {
        signal(account.target, 'SIGCONT');
        account.ms += await timed(() => turn.run(account.target.port));
        signal(account.target, 'SIGSTOP');
      }
    }
  } finally {
    for (const target of targets) signal(target, 'SIGCONT');
  }
  return Promise.all(
    accounts.map(async ({ target, before, ms }) => {
      const used = (await target.deployment.rest(briefly)) - before;
      return { target, sample: { cpu: (1e6 * used) / requests, rate: (1000 * requests) / ms } };
    }),
  );
}

/** Loads all servers at once, and resolves with the number of waves that fill a turn. */
async function warmUp(targets: Target[], clients: Clients, forMs: number) {
  let waves = wavesMin;
  for (const endMs = performance.now() + forMs; performance.now() < endMs;) {
    const { run } = clients.plan(waves);
    const ms = await timed(() => Promise.all(targets.map(({ port }) => run(port))));
    // The root keeps one odd turn from deciding the size.
    waves = Math.max(wavesMin, Math.round(waves * Math.sqrt((turnMs * targets.length) / ms)));
  }
  return waves;
}

/**
 * A server is frozen between its turns, so that its background work slows only itself. The members
 * of a cluster run on, because they would take a pause for a slow network.
 */
function signal({ deployment: { servers } }: Target, name: 'SIGSTOP' | 'SIGCONT') {
  if (servers.length === 1) servers[0]?.signal(name);
}

async function timed(action: () => Promise<unknown>) {
  const beginMs = performance.now();
  await action();
  return performance.now() - beginMs;
}
