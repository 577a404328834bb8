// @ts-check
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, shardCountOf } from '@kiwi/test-cluster';
import { Deployment } from '../common/deployment.ts';
import { request } from '../common/request.ts';
import { Server } from '../common/server.ts';
import { kiwiCluster } from '../network/kiwi.ts';
import { Relay } from '../network/relay.ts';
import { measureLoad } from './measure-load.ts';

/** @import { Load } from './loads.ts' */
/** @import { Samples } from './verdict.ts' */
/** @typedef {ReturnType<typeof import('../common/builds.ts').buildOf>} Build */
/** @typedef {{ build: Build | null, samples: Samples }} Entrant without a build, it is Redis */
/** @typedef {{ deployment: Deployment, samples: Samples, data?: Load['data'] }} Running */
/**
 * @typedef {object} Program what `runProgram` provides
 * @property {{ loads: string[], rounds: number, seconds: number, nodeFlags: string[] }} options
 * @property {string} directory
 * @property {(undo: () => unknown) => void} cleanup
 */

/**
 * Runs the loads on new processes of each entrant, and adds the results to its `samples`.
 *
 * @param {Entrant[]} entrants
 * @param {[string, Load][]} loads
 * @param {Program} program
 */
export async function runRound(entrants, loads, program) {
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

/**
 * @param {Entrant[]} entrants
 * @param {[string, Load][]} loads all for the same kind of deployment
 * @param {Program} program
 */
async function runOnNewServers(entrants, loads, { options, directory, cleanup }) {
  if (loads[0] === undefined) return;
  const [, { roundTripMs, shards }] = loads[0];
  const flags = [...options.nodeFlags, ...(shards === undefined ? [] : [`--shards=${shards}`])];
  const folder = mkdtempSync(join(directory, 'round-'));
  const deploy = roundTripMs === undefined ? oneServer : kiwiCluster;
  const running = await Promise.all(
    entrants.map(async ({ build, samples }, i) => ({
      samples,
      ...(await deploy(join(folder, `${i}`), build, flags)),
    })),
  );
  const relay = new Relay();
  const end = () => Promise.all([relay.stop(), ...running.map((one) => one.deployment.kill())]);
  cleanup(end);
  const routes = running.flatMap((one) => one.routes);
  if (routes.length > 0) await relay.start(routes, roundTripMs);
  await Promise.all(running.map(({ deployment }) => deployment.start()));
  for (const [name, load] of loads) {
    relay.setRoundTrip(load.roundTripMs ?? 0);
    // Who goes first changes with each load, so that it favours nobody in the mean of a round.
    running.reverse();
    await runLoad(name, load, running, options.seconds).catch((cause) => {
      throw new Error(`The load "${name}" failed. ${cause.message}`, { cause });
    });
  }
  await end();
  rmSync(folder, { recursive: true });
}

/**
 * @param {string} directory
 * @param {Build | null} build
 * @param {string[]} flags
 */
async function oneServer(directory, build, flags) {
  const [port] = await freePorts(1, shardCountOf(flags));
  const server =
    build === null
      ? Server.durableRedis(port, directory)
      : Server.kiwi(port, directory, flags, build);
  return { deployment: new Deployment([server]), routes: [] };
}

/**
 * @param {string} name
 * @param {Load} load
 * @param {Running[]} running
 * @param {number} seconds
 */
async function runLoad(name, load, running, seconds) {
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
 *
 * @param {Running} running
 * @param {Load} load
 */
async function prepare(running, { data, needs, atFollower }) {
  /** @type {Server[]} */
  const servers = running.deployment.servers;
  /** @type {{ port: number }} */
  const { port } = await running.deployment.leader();
  if (needs && /unknown command/.test(await request(port, [needs]))) return null;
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
