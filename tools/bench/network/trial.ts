import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import { after } from '../common/command-load.ts';
import type { Deployment } from '../common/deployment.ts';
import type { Program } from '../common/program.ts';
import type { Figures } from '../common/recorder.ts';
import type { Server } from '../common/server.ts';
import { Relay } from './relay.ts';
import type { Route } from './relay.ts';

export interface NetworkLoad {
  kind: 'write' | 'read';
  place: 'leader' | 'follower';
  clients: number;
  /** The clients that write at the other follower during reads. */
  writers: number;
  roundTripMs: number;
  /** The round trip that the relay really gives. */
  realMs: number;
}

export interface Traffic extends Pick<NetworkLoad, 'kind' | 'clients'> {
  port: number;
  isOver: () => boolean;
}

export interface Cluster {
  routes: Route[];
  deployment: Deployment;
  start(): Promise<void>;
  leader(): Promise<Server>;
  serves(load: NetworkLoad): boolean;
  run(traffic: Traffic): Promise<Figures>;
}

interface Trial {
  loads: NetworkLoad[];
  /** Of each load. */
  seconds: number;
  /** Before all loads. */
  warmingSeconds: number;
}

export type NetworkFigures = Awaited<ReturnType<typeof measure>>;

export interface NetworkResults {
  loads: NetworkLoad[];
  results: { name: string; figures: (NetworkFigures | null)[] }[];
}

/** Servers start and warm up with this round trip. A longer one would pass too few requests. */
const warmingMs = 4;
/** Each load first runs for this share of its time without being measured. */
const leadShare = 0.15;

/**
 * Starts a cluster whose members talk through a relay, runs loads on it, and removes it.
 *
 * @returns the figures of each load, or null where the cluster does not serve it
 */
export async function runNetworkTrial(
  clusterOf: (directory: string) => Promise<Cluster>,
  trial: Trial,
  { directory, cleanup }: Program,
) {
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
  const results = new Map<NetworkLoad, NetworkFigures>();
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

async function measure(
  cluster: Cluster,
  { kind, place, clients, writers }: NetworkLoad,
  seconds: number,
) {
  const { deployment } = cluster;
  const leader = await cluster.leader();
  const followers = deployment.servers.filter((one) => one !== leader);
  const { port } = place === 'leader' ? leader : at(followers, 0);
  const before = deployment.processorSeconds();
  const loads = [{ port, kind, clients }];
  if (kind === 'read' && writers > 0)
    loads.push({ port: at(followers, 1).port, kind: 'write', clients: writers });
  const runs = await Promise.all(
    loads.map((load) => cluster.run({ ...load, isOver: after(seconds) })),
  );
  const run = at(runs, 0);
  const microseconds = (1e6 * (deployment.processorSeconds() - before)) / run.count;
  return { rate: run.rate, p50Ms: run.p50Ms, p99Ms: run.p99Ms, microseconds };
}

/** `50 writers at the leader` */
export function clientsOf({
  kind,
  place,
  clients,
}: Pick<NetworkLoad, 'kind' | 'place' | 'clients'>) {
  const who = `${kind === 'write' ? 'writer' : 'reader'}${clients === 1 ? '' : 's'}`;
  return `${clients} ${who} at ${place === 'leader' ? 'the leader' : 'a follower'}`;
}
