// Who takes part in a scenario, and what happens to them.
import assert from 'node:assert/strict';
import type { Cancel } from '@kiwi/kernel';
import { SimulatedClient } from '../clients/simulated-client.ts';
import type { ClientOptions } from '../clients/simulated-client.ts';
import { shardOfKey } from '../machines/cluster.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually, untilServing } from '../stage/waiting.ts';

/** With these settings, a checkpoint takes the whole log before it away. */
export const shortLog = { 'checkpoint-trailing-bytes': 0 };
/** With a budget of zero, the keys leave memory soon after their checkpoint. */
export const noMemory = { 'storage-memory-bytes': 0 };
/** With this time-out, commands and subscribers outlast a partition of several seconds. */
export const longTimeOut = { 'server-request-timeout-ms': 10_000 };
/** One process of these machines has no member of shard 0. */
export const withForwarder = { shards: 2, machines: 4 };

/** The processes of shard 0. Those that a layout does not have are undefined. */
export interface Cast {
  readonly leader: SimulatedProcess;
  readonly follower: SimulatedProcess;
  /** The second follower. */
  readonly third: SimulatedProcess;
  readonly forwarder: SimulatedProcess;
}

/** Waits until the cluster has settled, and says who has which role. */
export async function castOf(stage: Stage): Promise<Cast> {
  await stage.scheduler.sleep(stage.plan.shards > 1 ? 2_000 : 500);
  await untilServing(stage);
  const leader = stage.cluster.leaderOf(0);
  const others = stage.cluster.processes.filter((one) => one.shard === 0 && one !== leader);
  const forwarder = others.find(isForwarder);
  const [follower, third] = others.filter((one) => !isForwarder(one));
  return { leader, follower, third, forwarder } as Cast;
}

export function isForwarder({ shard, server }: SimulatedProcess): boolean {
  return shard === 0 && server?.components.redis.context.shards?.isServing === false;
}

/** The process of shard 1 on the same machine. */
export function neighbourOf({ machine }: SimulatedProcess): SimulatedProcess {
  return machine.processes.find(({ shard }) => shard === 1) as SimulatedProcess;
}

/** A key of this shard, if there are two. */
export function keyOf(shard: 0 | 1): string {
  return ['a', 'b'].find((key) => shardOfKey(key, 2) === shard) as string;
}

/** A connected client. It speaks RESP2, unless the options say otherwise. */
export async function clientAt(
  stage: Stage,
  { address }: SimulatedProcess,
  options: ClientOptions = {},
): Promise<SimulatedClient> {
  const client = new SimulatedClient(stage, `client of ${address}`, {
    address,
    protocol: 2,
    ...options,
  });
  await client.connect();
  return client;
}

/** Stands for all other machines. Clients are never affected. */
export const all = null;
type End = Pick<SimulatedProcess, 'machine'> | typeof all;

function between(from: End, to: End): (from: string, to: string) => boolean {
  const is = (end: End, host: string) =>
    end === all ? host.startsWith('10.0.0.') : host === end.machine.host;
  return (source, target) => is(from, source) && is(to, target);
}

/** Drops the packets from one machine to another, until the result is called. */
export function cut({ network }: Stage, from: End, to: End): Cancel {
  return network.links.impair({ affects: between(from, to), isCut: true });
}

/** The packets from one machine to another take between half of this time and all of it. */
export function delay({ network }: Stage, from: End, to: End, delayMs: number): Cancel {
  return network.links.impair({ affects: between(from, to), delayMs });
}

export function isolate(stage: Stage, process: NonNullable<End>): Cancel {
  const heals = [cut(stage, process, all), cut(stage, all, process)];
  return () => heals.forEach((heal) => heal());
}

/** Breaks the connections between two machines, with all that is on its way. */
export function reset({ network }: Stage, one: End, other: End): void {
  const out = between(one, other);
  const back = between(other, one);
  for (const end of network.openEnds) {
    const hosts = [end.local.host, end.remote.host] as const;
    if (out(...hosts) || back(...hosts)) end.fail('ECONNRESET');
  }
}

/** Nothing can be committed for this time, but the leader stays. */
export function stallDisks({ cluster }: Stage, durationMs: number): void {
  for (const { disk } of cluster.machines) disk.stall(durationMs);
}

/** Each commit takes this much longer, until the result is called. */
export function delaySyncs({ cluster }: Stage, delayMs: number): Cancel {
  const mends = cluster.machines.map(({ disk }) => disk.delaySyncs(delayMs));
  return () => mends.forEach((mend) => mend());
}

export async function checkpoint({ server }: SimulatedProcess): Promise<void> {
  await server?.components.raft.snapshot({ evenIfCurrent: true });
}

/** With `noMemory`, the keys have left memory afterwards. */
export async function moveToDisk({ scheduler }: Stage, process: SimulatedProcess): Promise<void> {
  await scheduler.sleep(200);
  await checkpoint(process);
  await scheduler.sleep(500);
}

/** For `beforeStart`: each member makes a checkpoint before the first write and the cluster id. */
export function checkpointAtFounding({ cluster, scheduler }: Stage): void {
  const stop = cluster.onLog(({ event, process }) => {
    if (event === 'log_features_enabled') scheduler.after(0, () => void checkpoint(process));
  });
  // The founders wait three seconds for former peers.
  scheduler.after(5_000, stop);
}

/** Kills the machine just after a checkpoint of all that it has applied, and starts it again. */
export async function restartFromCheckpoint(stage: Stage, { machine }: SimulatedProcess) {
  await stage.scheduler.sleep(300);
  for (const process of machine.processes) await checkpoint(process);
  machine.kill();
  machine.start();
  await untilServing(stage);
  await stage.scheduler.sleep(500);
}

/** Lets the log move on without a member that hears nothing. It then catches up by a snapshot. */
export async function catchUpBySnapshot(
  stage: Stage,
  { leader, follower, third }: Cast,
  heal: Cancel,
) {
  let isInstalled = false;
  stage.cluster.onLog(({ event }) => (isInstalled ||= event === 'checkpoint_installed'));
  const writer = await clientAt(stage, leader);
  // By then the leader has given up the member and its waits.
  await stage.scheduler.sleep(2_000);
  reset(stage, follower, all);
  await stage.scheduler.sleep(2_000);
  await writer.demand(['SET', `{${keyOf(0)}}filler`, 'x'.repeat(100_000)]);
  for (const member of [leader, third]) await checkpoint(member);
  await stage.scheduler.sleep(200);
  heal();
  await eventually(stage, () => (isInstalled ? null : 'no member has installed a snapshot'));
}

/** Sends a command whose arguments are separated by spaces, and checks its reply. */
export async function expectReply(client: SimulatedClient, command: string, expected: unknown) {
  const reply = await client.demand(command.split(' '));
  const texts = [reply, expected].map((value) => JSON.stringify(value));
  assert.deepEqual(reply, expected, `${command} gets ${texts.join(' instead of ')}`);
}
