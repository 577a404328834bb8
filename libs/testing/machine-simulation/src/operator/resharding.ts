import { readMachineFile } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import type { ReshardAnswer, ReshardPhase, ReshardRequest } from '@kiwi/sharding';
import { receiptsKeptMs } from '@kiwi/state-machine';
import { reserving } from '../machines/cluster.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';
import { Violation } from '../violation.ts';
import { AdminClient } from './admin-client.ts';
import type { Answer } from './admin-client.ts';
import { Operator } from './operator.ts';

const route = '/cluster/reshard';

/** How far the resharding has come. It is `unknown` while shard 0 has no leader. */
export function phaseOf({ cluster }: Stage): ReshardPhase | 'none' | 'unknown' {
  const parts = cluster.leaderOf(0)?.server?.components;
  if (parts === undefined) return 'unknown';
  const { appliedIndex, lastIndex } = parts.raft.status;
  if (!parts.coordinator.stateMachine.resharding.isRunning)
    return appliedIndex === lastIndex ? 'none' : 'unknown';
  return parts.shard?.map.shards[0]?.resharding?.phase ?? 'unknown';
}

/** Someone who changes the number of shards. Another operator may change the members meanwhile. */
export class Resharder {
  readonly #stage: Stage;
  readonly #client: AdminClient;
  readonly #operator: Operator;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#client = new AdminClient(stage);
    this.#operator = new Operator(stage);
  }

  /** Restarts one machine after the other with this number of processes. */
  async setProcesses(count: number): Promise<void> {
    const { cluster, random, note } = this.#stage;
    note('operator', `sets cluster.shards to ${count}`);
    cluster.settings['cluster-shards'] = count;
    for (const machine of random.shuffled(cluster.machines)) {
      await this.#untilStored(machine, count);
      await this.#operator.untilFree([machine]);
      await reserving([machine], async () => {
        await machine.stop();
        machine.settings['cluster-shards'] = count;
        machine.start();
      });
      await this.#operator.until(() => unready(machine));
    }
  }

  /** A machine that was down or had a full disk at the end of a change refuses a lower count. */
  async #untilStored({ configuration, disk }: Machine, count: number): Promise<void> {
    let stored = 0;
    const look = async (): Promise<void> => {
      const file = await readMachineFile(configuration.dataDirectory, disk.view as Disk);
      stored = file?.map.shards.length ?? 0;
    };
    await look();
    await this.#operator.until(() => (stored > count ? `a file has ${stored} shards` : null), look);
  }

  /** Repeats the request until the change runs, or has turned out to be needless. */
  async start(shards: number): Promise<void> {
    // The workloads divide commands.
    const request: ReshardRequest = { shards, force: true };
    let answer: Answer = { kind: 'refused', text: '' };
    await this.#operator.until(
      () => (answer.kind === 'done' ? null : `${JSON.stringify(request)} fails: ${answer.text}`),
      async () => {
        answer = await this.#ask('POST', request);
      },
    );
    this.#stage.reached(`a resharding is ${(JSON.parse(answer.text) as ReshardAnswer).state}`);
  }

  /** Asks once what would move, and how far the present change has come. */
  async look(shards: number): Promise<void> {
    const { kind, text } = await this.#ask('POST', { shards, dry_run: true });
    if (kind === 'done' && (JSON.parse(text) as ReshardAnswer).state === 'started')
      throw new Violation('resharding', `a dry run has got ${text}`);
    await this.#ask('GET');
  }

  /** Asks once to stop the change. */
  async stop(): Promise<void> {
    await this.#ask('DELETE');
  }

  /** Waits until no slot has to move any more. Emptied shards may still wait to be retired. */
  untilMoved(): Promise<void> {
    return this.#until(['none', 'retiring']);
  }

  /** Waits until no change runs. */
  untilOver(): Promise<void> {
    return this.#until(['none']);
  }

  /** The bound begins anew with each step, because a change may have very many. */
  async #until(wanted: readonly string[]): Promise<void> {
    const stage = this.#stage;
    const { cluster } = stage;
    while (!wanted.includes(phaseOf(stage))) {
      const { table } = cluster.slots;
      const obstacle = (): string | null => {
        if (wanted.includes(phaseOf(stage)) || cluster.slots.table !== table) return null;
        return `the resharding stands still at ${JSON.stringify(summaryOf(stage))}`;
      };
      const keepingMs = wanted.includes('retiring') ? 0 : receiptsKeptMs;
      await this.#operator.until(obstacle, () => this.#allowPauseIfAsked(), keepingMs);
    }
  }

  /** A slot may become heavy after the change has begun. */
  async #allowPauseIfAsked(): Promise<void> {
    const summary = summaryOf(this.#stage);
    if (summary?.waiting?.includes('--allow-pause') !== true) return;
    this.#stage.reached('a slot has become heavy during a change');
    await this.#ask('POST', { shards: summary.to, force: true, allow_pause: true });
  }

  #ask(method: string, request?: ReshardRequest): Promise<Answer> {
    const { cluster, random } = this.#stage;
    return this.#client.request(random.pick(cluster.addresses), method, route, request);
  }
}

function summaryOf({ cluster }: Stage) {
  return cluster.leaderOf(0)?.server?.components.shard?.map.shards[0]?.resharding;
}

function unready({ name, processes, processCount }: Machine): string | null {
  const servers = processes.flatMap(({ server }) => server ?? []);
  if (servers.length < processCount) return `${name} does not listen`;
  const reasons = servers.flatMap(({ components }) => components.shard?.readiness()?.reason ?? []);
  return reasons.length === 0 ? null : `${name} is not ready: ${reasons[0]}`;
}
