import type { Clock } from '@kiwi/kernel';
import { withShard } from '@kiwi/sharding';
import { countFrame, intakeFrame } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type {
  ReshardOrder,
  ReshardResult,
  Survey,
  SurveyRequest,
} from '../control/resharding-messages.ts';
import type { ShardCalls } from '../control/shard-calls.ts';
import type { MemberComponents } from '../member-components.ts';
import { Conductor } from './conductor.ts';
import { executeOrder, ForwardedOrders } from './forwarded-orders.ts';
import { commitFrame, leaderHost } from './leader-host.ts';
import type { ReshardingNode } from './leader-host.ts';
import { PlanDesk } from './plan-desk.ts';
import { summaryOf } from './progress.ts';
import type { ReshardingPort } from './resharding-routes.ts';
import { surveySlots } from './slot-survey.ts';

type Calls = 'reshard' | 'setIntake' | 'countShards' | 'surveySlots' | 'listReplicas';

/** Each new summary is gossiped and saved by every machine. */
const summaryEveryMs = 500;

/** What a process does for a change of the number of shards, apart from the moves themselves. */
export class ClusterResharding {
  /** Takes the requests of operators. */
  readonly port: ReshardingPort;
  readonly #node: ReshardingNode;
  readonly #clock: Clock;
  readonly #heavyBytes: number;
  #member: MemberComponents | null = null;
  /** Only a member of shard 0 has them. */
  #leading: { readonly conductor: Conductor; readonly desk: PlanDesk } | null = null;
  #summary = { serial: 0, dueMs: 0 };

  constructor(node: ReshardingNode, clock: Clock, heavyBytes: number) {
    this.port = new ForwardedOrders(node.peers, node.slots);
    this.#node = node;
    this.#clock = clock;
    this.#heavyBytes = heavyBytes;
  }

  use(member: MemberComponents): void {
    this.#member = member;
    if (this.#node.index !== 0) return;
    const host = leaderHost(this.#node, member, this.#clock, () => conductor.waiting);
    const conductor: Conductor = new Conductor(host);
    conductor.onEnded = ({ phase, from, to, keys, startedMs, phaseMs }) => {
      if (phase !== 'done') return;
      const durationMs = Math.round(phaseMs - startedMs);
      member.audit.record('resharding_finished', { from, to, keys, durationMs });
    };
    this.#leading = { conductor, desk: new PlanDesk(host) };
  }

  /** Call it ten times a second. */
  tick(): void {
    const desk = this.#desk;
    if (desk === null) return;
    this.#leading?.conductor.tick();
    this.#publishSummary(desk);
  }

  execute(order: ReshardOrder): Promise<ReshardResult> {
    return executeOrder(this.#desk, order);
  }

  commit(frame: EncodedFrame): Promise<void> {
    return commitFrame(this.#present, this.#clock, frame);
  }

  survey(request: SurveyRequest): Promise<Survey> {
    return surveySlots(this.#present.keyspace, request, this.#heavyBytes, this.#clock);
  }

  get #present(): MemberComponents {
    if (this.#member === null) throw new Error('the node is not assembled yet');
    return this.#member;
  }

  /** Null unless this process leads shard 0. */
  get #desk(): PlanDesk | null {
    return this.#member?.raft.role === 'leader' ? (this.#leading?.desk ?? null) : null;
  }

  /** Enters the summary into the record of shard 0, once this leader has published that. */
  #publishSummary(desk: PlanDesk): void {
    const { raft, coordinator } = this.#present;
    const { serial, isRunning } = coordinator.stateMachine.resharding;
    const { peers } = this.#node;
    const record = peers.recordOf(0);
    if (!isRunning && record.resharding === undefined) return;
    const nowMs = this.#clock.now();
    if (serial === this.#summary.serial && nowMs < this.#summary.dueMs) return;
    if (record.term !== raft.status.term || record.leader !== coordinator.node) return;
    this.#summary = { serial, dueMs: nowMs + summaryEveryMs };
    const resharding = summaryOf(desk.view);
    if (JSON.stringify(resharding) === JSON.stringify(record.resharding)) return;
    peers.merge(withShard(peers.map, 0, { ...record, resharding, version: record.version + 1 }));
  }
}

/** How a process answers the calls of the conductor, and of the routes. */
export function reshardingCalls(
  member: () => MemberComponents,
  resharding: () => ClusterResharding,
): Pick<ShardCalls, Calls> {
  return {
    reshard: (order) => resharding().execute(order),
    async setIntake(intake) {
      await resharding().commit(intakeFrame.of(intake));
      if (member().coordinator.stateMachine.resharding.serial !== intake.serial) {
        throw new Error('it knows a later step of the change');
      }
    },
    countShards: (count) => resharding().commit(countFrame.of(count)),
    surveySlots: (request) => resharding().survey(request),
    listReplicas: () => member().redis.context.downstreamReplicas.addresses,
  };
}
