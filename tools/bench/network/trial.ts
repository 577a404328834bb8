import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after } from '../common/command-load.ts';
import { Relay } from './relay.ts';

/** Servers start and warm up with this round trip. A longer one would pass too few requests. */
const warmingMs = 4;
/** Each load first runs for this share of its time without being measured. */
const leadShare = 0.15;

/**
 * Starts a cluster whose members talk through a relay, runs loads on it, and removes it.
 *
 * @param clusterOf gets a directory, and resolves with the `routes` for the relay, the
 *   `deployment`, and the functions `start()`, `leader()`, `serves(load)` and `run(load)`
 * @param trial `loads` with `roundTripMs`, `kind`, `place` and `clients`, the `seconds` of each,
 *   and the `warmingSeconds` before all
 * @param program what `runProgram` provides
 * @returns the figures of each load, or null where the cluster does not serve it
 */
export async function runNetworkTrial(clusterOf, trial, { directory, cleanup }) {
  const folder = mkdtempSync(join(directory, 'trial-'));
  const cluster = await clusterOf(folder);
  const relay = new Relay();
  const end = () => Promise.all([cluster.deployment.kill(), relay.stop()]);
  cleanup(end);
  await relay.start(cluster.routes, warmingMs);
  await cluster.start();
  const loads = trial.loads.filter(cluster.serves);
  const paths = new Map(loads.map((load) => [`${load.kind} ${load.place}`, load]));
  for (const load of paths.values()) {
    await measure(cluster, { ...load, clients: 50 }, trial.warmingSeconds / paths.size);
  }
  const results = new Map();
  // Kiwi notices at once that a round trip has become shorter, but takes a longer one for load.
  for (const load of loads.toSorted((a, b) => b.roundTripMs - a.roundTripMs)) {
    relay.setRoundTrip(load.roundTripMs);
    await measure(cluster, load, trial.seconds * leadShare);
    results.set(load, await measure(cluster, load, trial.seconds));
  }
  await end();
  rmSync(folder, { recursive: true });
  return trial.loads.map((load) => results.get(load) ?? null);
}

async function measure(cluster, { kind, place, clients, writers }, seconds) {
  const { deployment } = cluster;
  const leader = await cluster.leader();
  const [follower, other] = deployment.servers.filter((one) => one !== leader);
  const { port } = place === 'leader' ? leader : follower;
  const before = deployment.processorSeconds();
  const loads = [{ port, kind, clients }];
  if (kind === 'read' && writers > 0)
    loads.push({ port: other.port, kind: 'write', clients: writers });
  const [run] = await Promise.all(
    loads.map((load) => cluster.run({ ...load, isOver: after(seconds) })),
  );
  const microseconds = (1e6 * (deployment.processorSeconds() - before)) / run.count;
  return { rate: run.rate, p50Ms: run.p50Ms, p99Ms: run.p99Ms, microseconds };
}

/** `50 writers at the leader` */
export function clientsOf({ kind, place, clients }) {
  const who = `${kind === 'write' ? 'writer' : 'reader'}${clients === 1 ? '' : 's'}`;
  return `${clients} ${who} at ${place === 'leader' ? 'the leader' : 'a follower'}`;
}
