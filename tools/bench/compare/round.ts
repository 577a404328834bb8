import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { shardCountOf } from '@kiwi/test-cluster';
import { messageOf } from '../../common/errors.ts';
import type { Build } from '../common/builds.ts';
import { Deployment } from '../common/deployment.ts';
import { freePort } from '../common/ports.ts';
import type { Program } from '../common/program.ts';
import { request } from '../common/request.ts';
import { Server } from '../common/server.ts';
import { kiwiCluster } from '../network/kiwi.ts';
import { Relay } from '../network/relay.ts';
import type { Load } from './loads.ts';
import { measureLoad } from './measure-load.ts';
import type { Samples } from './verdict.ts';

export interface ComparedOptions {
  loads: string[];
  rounds: number;
  seconds: number;
}

interface Entrant {
  /** Null is Redis. */
  build: Build | null;
  samples: Samples;
}

interface Running {
  deployment: Deployment;
  samples: Samples;
  data?: Load['data'];
}

/** Runs the loads on new processes of each entrant, and adds the results to its `samples`. */
export async function runRound(
  entrants: Entrant[],
  loads: [string, Load][],
  program: Program<ComparedOptions>,
) {
  const clustered = loads.filter(([, load]) => load.roundTripMs !== undefined);
  const sharded = loads.filter(([, load]) => load.shards !== undefined);
  const alone = loads.filter((load) => !clustered.includes(load) && !sharded.includes(load));
  await runOnNewServers(entrants, alone, program);
  await runOnNewServers(entrants, sharded, program);
  await runOnNewServers(
    entrants.filter(({ build }) => build !== null),
    clustered,
    program,
  );
}

/** @param loads all for the same kind of deployment */
async function runOnNewServers(
  entrants: Entrant[],
  loads: [string, Load][],
  { options, directory, cleanup }: Program<ComparedOptions>,
) {
  if (loads[0] === undefined) return;
  const [, { roundTripMs, shards }] = loads[0];
  const flags = [...options.nodeFlags, ...(shards === undefined ? [] : [`--shards=${shards}`])];
  const folder = mkdtempSync(join(directory, 'round-'));
  const deploy = (place: string, build: Build | null) =>
    roundTripMs === undefined || build === null
      ? oneServer(place, build, flags)
      : kiwiCluster(place, build, flags);
  const running = await Promise.all(
    entrants.map(async ({ build, samples }, i) => ({
      samples,
      ...(await deploy(join(folder, `${i}`), build)),
    })),
  );
  const relay = new Relay();
  const end = () => Promise.all([relay.stop(), ...running.map((one) => one.deployment.kill())]);
  cleanup(end);
  const routes = running.flatMap((one) => one.routes);
  if (routes.length > 0) await relay.start(routes, roundTripMs ?? 0);
  await Promise.all(running.map(({ deployment }) => deployment.start()));
  for (const [name, load] of loads) {
    relay.setRoundTrip(load.roundTripMs ?? 0);
    // Who goes first changes with each load, so that it favours nobody in the mean of a round.
    running.reverse();
    await runLoad(name, load, running, options.seconds).catch((cause) => {
      throw new Error(`The load "${name}" failed. ${messageOf(cause)}`, { cause });
    });
  }
  await end();
  rmSync(folder, { recursive: true });
}

async function oneServer(directory: string, build: Build | null, flags: string[]) {
  const port = await freePort(shardCountOf(flags));
  const server =
    build === null
      ? Server.durableRedis(port, directory)
      : Server.kiwi(port, directory, flags, build);
  return { deployment: new Deployment([server]), routes: [] };
}

async function runLoad(name: string, load: Load, running: Running[], seconds: number) {
  const prepared = await Promise.all(running.map((one) => prepare(one, load)));
  const targets = prepared.filter((target) => target !== null);
  const clients = await load.connect(targets.map(({ port }) => port));
  try {
    for (const { target, sample } of await measureLoad(targets, clients, seconds, load.warming)) {
      target.samples.set(name, sample);
    }
  } finally {
    await clients.close();
  }
}

/**
 * Gives a server the data of a load, and adds the port for its clients. Resolves with null if the
 * server lacks the command.
 */
async function prepare(running: Running, { data, needs, atFollower }: Load) {
  const { servers } = running.deployment;
  const { port } = await running.deployment.leader();
  if (needs && /unknown command/.test((await request(port, [needs])) ?? '')) return null;
  if (running.data !== data) {
    // Otherwise a checkpoint would charge this load for the data of earlier ones.
    const reply = await request(port, ['FLUSHALL'], 60_000);
    if (reply !== '+OK') throw new Error(`FLUSHALL was answered with ${reply}.`);
    await data.fill(port);
    running.data = data;
  }
  const follower = servers.find((one) => one.port !== port);
  return { ...running, port: atFollower && follower ? follower.port : port };
}
