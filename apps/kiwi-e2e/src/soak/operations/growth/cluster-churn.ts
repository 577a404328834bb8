// What an operator does to the cluster in each round of the operation `growth`.
import { rm } from 'node:fs/promises';
import type { ReshardProgress } from '@kiwi/sharding';
import { waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { operate, preparedMachine } from '../../../shards/machines.ts';
import { isSharded } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import { directoryOf } from './samples.ts';

/** Kills the newest member while it has clients, and replaces it under a new id and address. */
export async function replaceMember(stage: Stage, flags: readonly string[]): Promise<void> {
  const { cluster, nemesis, plan } = stage;
  const first = cluster.node(0);
  const old = nemesis.machines.at(-1) as KiwiProcess;
  await nemesis.killForGood(old);
  await rm(directoryOf(stage, old), { recursive: true });
  const id = nemesis.machines.length + 1;
  const own = ['--binding=127.0.0.1', `--cluster-join=127.0.0.1:${first.port}`];
  const added = await preparedMachine(cluster, id, [...flags, ...own]);
  nemesis.machines.push(added);
  nemesis.launch(added);
  await nemesis.ready(added);
  await operate(first, 'remove', String(nemesis.idOf(old)));
  if (isSharded(stage)) return void (await operate(first, 'rebalance'));
  const votes = async () => {
    const members = await getJson<{ node_id: number; role: string }[]>(first, 'members');
    return members.some(({ node_id, role }) => node_id === id && role === 'voter');
  };
  await waitUntil(`node ${id} votes`, votes, 1000 * plan.readySeconds);
}

/** Retires the last shard, and adds it again. `skip` spares the wait for retries in between. */
export async function reshardAndBack({ cluster, plan }: Stage, skip: () => Promise<void>) {
  const first = cluster.node(0);
  const shards = first.ports.length;
  const reshard = (to: number) => operate(first, 'reshard', String(to), '--force');
  const isRetiring = async () =>
    (await getJson<ReshardProgress>(first, 'reshard')).change?.phase === 'retiring';
  await Promise.all([
    reshard(shards - 1),
    waitUntil('the last shard is empty', isRetiring, 1000 * plan.readySeconds).then(skip),
  ]);
  await reshard(shards);
}

async function getJson<T>({ port }: KiwiProcess, route: string): Promise<T> {
  return (await (await fetch(`http://127.0.0.1:${port}/cluster/${route}`)).json()) as T;
}
