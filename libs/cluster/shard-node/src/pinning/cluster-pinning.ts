import { ClusterError } from '@kiwi/admin-api';
import type { Coordinator } from '@kiwi/coordinator';
import { messageOf, pause } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import type { MixedCalls } from '@kiwi/redis-shards';
import type { Processes, Rpc } from '@kiwi/rpc';
import { isSamePinned } from '@kiwi/sharding';
import type { Ownership, PinnedList } from '@kiwi/sharding';
import type { ShardPeers } from '../shard-peers.ts';
import { mixedCallReport, reportMixing } from './mixed-call-report.ts';
import type { MixedCallReport } from './mixed-call-report.ts';
import { adoptPinned, changePinned, learnPinned, readPinned } from './pin-calls.ts';
import type { PinnedState, PinRequest } from './pin-calls.ts';
import { PinChanger } from './pin-changer.ts';

const changeTimeoutMs = 25_000;
/** A leader that has the same setting has pinned its databases by then. */
const settingCheckMs = 5_000;

export interface ClusterPinningOptions {
  readonly processes: Processes;
  readonly clock: Clock;
  /** The value of `cluster.pinned_databases`. */
  readonly configured: PinnedList;
  readonly coordinator: Coordinator;
  readonly mixedCalls: Pick<MixedCalls, 'counted'>;
  /** Null without shards. */
  readonly shard: {
    readonly index: number;
    readonly isServing: boolean;
    readonly peers: ShardPeers;
    readonly slots: { learn(shard: number, ownership: Ownership): void };
  } | null;
  readonly logger: Logger;
}

/** The pinned databases of a cluster, and the calls that need them, for any node or process. */
export class ClusterPinning {
  readonly changer: PinChanger;
  readonly #options: ClusterPinningOptions;

  constructor(options: ClusterPinningOptions) {
    this.#options = options;
    const { processes, shard, coordinator, configured, mixedCalls } = options;
    this.changer = new PinChanger({
      ...options,
      offer: (index, offer) => this.#callShard(index, adoptPinned, offer),
      // A process with the former list would refuse calls that the new one allows.
      announce: async () =>
        shard?.peers.gather(learnPinned, coordinator.stateMachine.slots.ownership),
    });
    processes.serve(reportMixing, () => ({ ...mixedCalls.counted, configured }));
    if (shard === null) return;
    const changer = () => {
      if (shard.isServing) return this.changer;
      throw new Error(`this process does not serve shard ${shard.index}`);
    };
    processes.serve(readPinned, () => changer().read());
    processes.serve(changePinned, (request) => changer().change(request));
    processes.serve(adoptPinned, (offer) => changer().adopt(offer));
    processes.serve(learnPinned, (ownership) => shard.slots.learn(0, ownership));
  }

  /** @throws ClusterError */
  async read(): Promise<PinnedState> {
    const { shard } = this.#options;
    try {
      return await (shard === null ? this.changer.read() : this.#callShard(0, readPinned, null));
    } catch (error) {
      throw new ClusterError('no_leader', `The pinned databases are unknown: ${messageOf(error)}`);
    }
  }

  /**
   * Pins or unpins a database, and resolves with the new list.
   * @throws ClusterError
   */
  async change(request: PinRequest): Promise<PinnedList> {
    const { shard } = this.#options;
    await this.#checkMachines(request, await this.read());
    const changing =
      shard === null
        ? this.changer.change(request)
        : shard.peers.callLeader(0, changePinned, request, changeTimeoutMs);
    const { databases, failure } = await changing.catch((error: unknown) => {
      const text = `The change may or may not happen (${messageOf(error)}). Repeat it.`;
      throw new ClusterError('indeterminate', text);
    });
    if (failure !== null) throw new ClusterError(failure.reason, failure.message);
    return databases;
  }

  /** Gives a new shard the pinned databases. Call it in a member of shard 0, as often as needed. */
  seedPinned(shard: number): Promise<void> {
    return this.changer.seed(shard);
  }

  /** @throws ClusterError */
  async mixedCalls(): Promise<MixedCallReport> {
    const { processes, clock } = this.#options;
    const [{ databases, count }, reports] = await Promise.all([
      this.read(),
      processes.gather(reportMixing, null),
    ]);
    const report = mixedCallReport(reports, databases, clock.wallClock());
    // The setting pins databases only while there is one shard.
    return count === 1 ? report : { ...report, obstacles: [] };
  }

  /** Says once, soon after the start, if the setting is not what the cluster has. */
  async checkSetting(): Promise<void> {
    const { configured, shard, clock, logger } = this.#options;
    if (configured.length === 0 || (shard?.index ?? 0) > 0) return;
    let state: PinnedState | null = null;
    while (state === null) {
      await pause(clock, settingCheckMs);
      state = await this.read().catch(() => null);
    }
    if (isSamePinned(configured, state.databases)) return;
    logger.warn('pinned_setting_differs', { setting: configured, pinned: state.databases });
  }

  async #checkMachines({ database, isPinned }: PinRequest, state: PinnedState): Promise<void> {
    if (state.count > 1 || isPinned || !state.databases.includes(database)) return;
    const { answers } = await this.#options.processes.gather(reportMixing, null);
    const naming = answers.filter(({ response }) => response.configured.includes(database));
    if (naming.length === 0) return;
    const ids = [...new Set(naming.map(({ process }) => process.machine))].join(', ');
    throw new ClusterError(
      'refused',
      `cluster.pinned_databases of node ${ids} would pin database ${database} again. Take it out of that setting first, and restart.`,
    );
  }

  /** Any member of a shard will do, and each of these calls may be repeated. */
  async #callShard<Request, Response>(
    index: number,
    call: Rpc<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const peers = this.#options.shard?.peers;
    let failure: unknown = new Error('no member is known');
    for (const voter of peers?.votersOf(index).slice(0, 2) ?? []) {
      try {
        return await (peers as ShardPeers).call(voter, call, request);
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }
}
