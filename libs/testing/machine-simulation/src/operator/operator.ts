import type { Cluster } from '../machines/cluster.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';
import { recoveryMsOf } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';
import { AdminClient } from './admin-client.ts';
import type { Answer, Change } from './admin-client.ts';
import { copyMissingOn, isMember, unsettled } from './membership.ts';

const retryMs = 200;
const attended = new WeakSet<Cluster>();

/**
 * Runs a procedure of the manual, unless another one is under way. Other faults go on meanwhile.
 */
export async function operate(
  stage: Stage,
  procedure: (operator: Operator) => Promise<void>,
): Promise<void> {
  if (attended.has(stage.cluster)) return;
  attended.add(stage.cluster);
  await procedure(new Operator(stage));
  attended.delete(stage.cluster);
}

const weakened = new WeakSet<Cluster>();

/**
 * Runs what takes a copy of the data away, or needs all of them, unless something of that kind is
 * under way. Two of them at once could cost a quorum for good.
 */
export async function weaken(stage: Stage, action: () => Promise<void>): Promise<void> {
  if (weakened.has(stage.cluster)) return;
  weakened.add(stage.cluster);
  await action();
  weakened.delete(stage.cluster);
}

export const operateWeakened: typeof operate = (stage, procedure) =>
  operate(stage, (operator) => weaken(stage, () => procedure(operator)));

/**
 * Someone who changes the cluster as the manual says, and repeats a request until it has worked.
 */
export class Operator {
  readonly #stage: Stage;
  readonly #client: AdminClient;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#client = new AdminClient(stage);
  }

  /** Starts a new machine, which asks to be added or waits for the operator. */
  async add(): Promise<Machine> {
    const { cluster, random } = this.#stage;
    const isWaiting = random.chance(0.5);
    const machine = isWaiting ? cluster.add({ 'cluster-join': '' }) : cluster.add();
    machine.start();
    const change = {
      type: 'addMember',
      nodeId: null,
      address: machine.address,
      promote: true,
    } as const;
    if (isWaiting) await this.#changeUntil(change, machine, true);
    else await this.until(() => (this.#isKnown(machine) ? null : `${machine.name} has not joined`));
    await this.untilCopiedTo(machine);
    return machine;
  }

  /** Only waits: a machine takes the copies that shards lack by itself. */
  untilCopiedTo(machine: Machine): Promise<void> {
    return this.until(() => copyMissingOn(this.#stage, machine));
  }

  /** Removes machines, dead or alive, and moves their shards away. */
  async remove(...machines: Machine[]): Promise<void> {
    for (const machine of machines)
      await this.#changeUntil({ type: 'removeMember', nodeId: machine.id }, machine, false);
    await this.settle(this.#stage.cluster.machines.filter((one) => !machines.includes(one)));
  }

  /** Waits until no other fault has reserved the machines. */
  untilFree(machines: readonly Machine[]): Promise<void> {
    return this.until(
      () => machines.find((one) => one.isReserved)?.name.concat(' is reserved') ?? null,
    );
  }

  /**
   * Repeats the step until `obstacle` returns null, which other faults may delay.
   * @param dueMs the time that it takes by design
   * @throws Violation when that takes too long after the end of all other faults
   */
  async until(obstacle: () => string | null, step?: () => Promise<void>, dueMs = 0): Promise<void> {
    const { scheduler, faults } = this.#stage;
    const boundMs = dueMs + 2 * recoveryMsOf(this.#stage);
    let calmSince = scheduler.now;
    for (let text = obstacle(); text !== null; text = obstacle()) {
      if (faults.underWay > 1) calmSince = scheduler.now;
      if (scheduler.now - calmSince > boundMs)
        throw new Violation('liveness', `after ${boundMs} ms without another fault, ${text}`);
      await step?.();
      await scheduler.sleep(retryMs);
    }
  }

  /** Makes a voter the leader of a shard. With null, the cluster chooses one. */
  async transfer(shard: number, target: Machine | null): Promise<void> {
    const { cluster, random } = this.#stage;
    let answer: Answer = { kind: 'refused', text: '' };
    await this.until(
      () => (answer.kind === 'done' ? null : `the transfer fails: ${answer.text}`),
      async () => {
        const address = random.pick(cluster.machines).addresses[shard] as string;
        const change = { type: 'transferLeader', target: target?.id ?? null } as const;
        answer = await this.#client.change(address, change);
      },
    );
  }

  /** Rebalances if there are shards, and waits until the cluster consists of these machines. */
  settle(machines = this.#stage.cluster.machines): Promise<void> {
    const { cluster, random } = this.#stage;
    let last = '';
    return this.until(
      () => unsettled(this.#stage, machines)?.concat(last) ?? null,
      async () => {
        if (!cluster.hasShards) return;
        const { text } = await this.#client.rebalance(random.pick(machines).address);
        last = `; the last answer was ${text}`;
      },
    );
  }

  /** Writes the present addresses into the configuration of a machine. */
  updateAddresses(machine: Machine, known = this.#stage.cluster.machines): void {
    const { settings } = machine;
    const others = known.filter((one) => one !== machine);
    if (settings['cluster-members'] === undefined)
      settings['cluster-join'] = others.map(({ address }) => address).join();
    else
      settings['cluster-members'] = [machine, ...others]
        .map(({ id, address }) => `${id}:${address}`)
        .join();
  }

  /** Repeats the request until the machine is a member, or until it is none. */
  async #changeUntil(change: Change, machine: Machine, isWanted: boolean): Promise<void> {
    const stage = this.#stage;
    const others = stage.cluster.machines.filter((one) => one !== machine);
    const answers: Answer[] = [];
    const isDone = () => answers.at(-1)?.kind === 'done' || this.#isKnown(machine) === isWanted;
    await this.until(
      () => (isDone() ? null : `${JSON.stringify(change)} fails: ${answers.at(-1)?.text}`),
      async () => {
        const asked = stage.random.pick(isWanted ? others : stage.cluster.machines);
        answers.push(await this.#client.change(asked.address, change));
      },
    );
    if (answers.some(({ kind }) => kind !== 'refused')) return;
    const refusals = answers.map(({ text }) => text).join('; ');
    throw new Violation('refused means no effect', `${JSON.stringify(change)} got ${refusals}`);
  }

  /** Whether the cluster has taken the machine in and wants to keep it. Null when that is open. */
  #isKnown(machine: Machine): boolean | null {
    const stage = this.#stage;
    if (!stage.cluster.hasShards) return hasCommittedAll(stage) ? isMember(stage, machine) : null;
    const map = stage.cluster.leaderOf(0)?.server?.components.shard?.map;
    return map?.machines.some(({ id, isLeaving }) => id === machine.id && !isLeaving) ?? null;
  }
}

function hasCommittedAll({ cluster }: Stage): boolean {
  const status = cluster.leaderOf(0)?.server?.components.raft.status;
  return status !== undefined && status.commitIndex === status.lastIndex;
}
