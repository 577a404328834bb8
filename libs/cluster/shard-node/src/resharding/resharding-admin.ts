import { ClusterError } from '@kiwi/admin-api';
import { messageOf, withTimeout } from '@kiwi/kernel';
import { plannedTransfers, slotCountOf } from '@kiwi/sharding';
import type { ReshardAnswer, ReshardProgress, ReshardRequest } from '@kiwi/sharding';
import { phaseFrame, planFrame } from '@kiwi/state-machine';
import type { EncodedFrame, Plan } from '@kiwi/state-machine';
import { answerOf, assess, nothingFor } from './assessment.ts';
import type { AssessmentHost } from './assessment.ts';
import type { ReshardingCoordinatorHost } from './coordinator-host.ts';
import { plannedRangesOf } from './heavy-slots.ts';
import { progressOf } from './progress.ts';
import type { PlanView } from './progress.ts';
import type { ReshardingPort } from './resharding-routes.ts';
import { learnStates } from './shard-states.ts';

const learningMs = 500;

export interface ReshardingAdminHost extends ReshardingCoordinatorHost, AssessmentHost {
  /** Resolves when this member has applied all that is committed. */
  catchUp(): Promise<void>;
  waiting(): string | null;
  onStarted(plan: Plan, request: ReshardRequest, client: string): void;
  onStopped(plan: Plan, client: string): void;
}

/** Answers operators in the leader of shard 0. It logs their orders for the coordinator. */
export class ReshardingAdmin implements ReshardingPort {
  readonly #host: ReshardingAdminHost;

  constructor(host: ReshardingAdminHost) {
    this.#host = host;
  }

  get view(): PlanView {
    const host = this.#host;
    const { log, slots } = host;
    return {
      plan: log.state.plan,
      table: slots.table,
      waiting: host.waiting(),
      nowMs: log.nowMs(),
    };
  }

  async progress(): Promise<ReshardProgress> {
    await this.#host.catchUp();
    return this.#progress();
  }

  async start(request: ReshardRequest, client: string): Promise<ReshardAnswer> {
    const host = this.#host;
    const { state } = host.log;
    await host.catchUp();
    const running = this.#planFor(request);
    if (running !== null && request.dry_run !== true) {
      return { state: 'started', id: running.id, ...nothingFor(running.from, running.to) };
    }
    const formerId = state.plan?.id;
    await learnStates(host);
    const { table } = host.slots;
    const assessment = await assess(request, table, host);
    const { from, to, transfers, refusals } = assessment;
    const isNeeded = transfers.length > 0 || table.count !== to || state.isRunning;
    if (request.dry_run === true || refusals.length > 0 || !isNeeded) {
      return answerOf(assessment, request);
    }
    if (state.plan?.id === formerId) {
      const heavy = plannedRangesOf(assessment.heavy_slots, to);
      const slots = slotCountOf(plannedTransfers(table, to, heavy).flatMap((one) => one.slots));
      const isAccepted = assessment.heavy_slots.some(({ pause_ms }) => pause_ms !== null);
      const allowsPause = request.allow_pause === true || isAccepted;
      const { serial } = state;
      await this.#commit(planFrame.of({ serial, from, to, allowsPause, slots, heavy }));
      if (state.plan?.id === serial + 1) host.onStarted(state.plan, request, client);
    }
    const plan = state.plan?.id === formerId ? null : state.plan;
    if (plan?.to !== to) throw busy();
    return { state: 'started', id: plan.id, ...assessment };
  }

  /** Once all slots have moved, nothing is left to stop. */
  async stop(client: string): Promise<ReshardProgress> {
    const { state } = this.#host.log;
    await this.#host.catchUp();
    const isStoppable = () =>
      state.isRunning && state.plan?.phase !== 'ending' && state.plan?.phase !== 'stopping';
    const id = state.plan?.id;
    // The coordinator may enter the next phase first.
    while (isStoppable()) {
      const { plan, serial } = state;
      if (plan === null || plan.id !== id) throw busy();
      await this.#commit(phaseFrame.of({ serial, phase: 'stopping' }));
      if (state.plan?.phase.startsWith('stop')) this.#host.onStopped(plan, client);
    }
    return this.#progress();
  }

  async #progress(): Promise<ReshardProgress> {
    const host = this.#host;
    // A shard that hangs must not keep the answer from the operator.
    await withTimeout(host.clock, learningMs, learnStates(host)).catch(() => undefined);
    return progressOf(this.view, host.survey);
  }

  /** The running plan, if it does what a request asks for. */
  #planFor({ shards, allow_pause: allowsPause = false }: ReshardRequest): Plan | null {
    const { plan, isRunning } = this.#host.log.state;
    if (!isRunning || plan?.to !== shards || plan.phase === 'stopping') return null;
    return plan.allowsPause || !allowsPause || plan.phase === 'ending' ? plan : null;
  }

  async #commit(frame: EncodedFrame): Promise<void> {
    await this.#host.log.commit(frame).catch((cause: unknown) => {
      const text = `shard 0 may or may not have logged the request (${messageOf(cause)}); repeat it`;
      throw new ClusterError('indeterminate', text, { cause });
    });
  }
}

function busy(): ClusterError {
  return new ClusterError(
    'change_in_progress',
    'another change of the shards or the pinned databases has come first; repeat the request',
  );
}
