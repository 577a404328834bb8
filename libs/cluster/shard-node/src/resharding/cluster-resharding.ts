import type { Clock } from '@kiwi/kernel';
import { withShard } from '@kiwi/sharding';
import { countFrame, intakeFrame } from '@kiwi/state-machine';
import type { MemberComponents } from '../member-components.ts';
import { ReshardingCoordinator } from './resharding-coordinator.ts';
import { executeOrder, ForwardedOrders } from './forwarded-orders.ts';
import { commitFrame, leaderHost } from './leader-host.ts';
import type { ReshardingNode } from './leader-host.ts';
import { ReshardingAdmin } from './resharding-admin.ts';
import { summaryOf } from './progress.ts';
import { countShards, listReplicas, reshard, setIntake, survey } from './resharding-calls.ts';
import type { ReshardingPort } from './resharding-routes.ts';
import { surveySlots } from './slot-survey.ts';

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
  #leading: {
    readonly coordinator: ReshardingCoordinator;
    readonly admin: ReshardingAdmin;
  } | null = null;
  #summary = { serial: 0, dueMs: 0 };

  constructor(node: ReshardingNode, clock: Clock, heavyBytes: number) {
    this.port = new ForwardedOrders(node.peers);
    this.#node = node;
    this.#clock = clock;
    this.#heavyBytes = heavyBytes;
  }

  use(member: MemberComponents): void {
    this.#member = member;
    this.#serve(member);
    if (this.#node.index !== 0) return;
    const host = leaderHost(this.#node, member, this.#clock, () => coordinator.waiting);
    const coordinator: ReshardingCoordinator = new ReshardingCoordinator(host, (plan) => {
      const { phase, from, to, keys, startedMs, phaseMs } = plan;
      if (phase !== 'done') return;
      const durationMs = Math.round(phaseMs - startedMs);
      member.audit.record('resharding_finished', { from, to, keys, durationMs });
    });
    this.#leading = { coordinator, admin: new ReshardingAdmin(host) };
  }

  /** Call it ten times a second. */
  tick(): void {
    const admin = this.#admin;
    if (admin === null) return;
    this.#leading?.coordinator.tick();
    this.#publishSummary(admin);
  }

  #serve(member: MemberComponents): void {
    const { peers } = this.#node;
    const { coordinator, keyspace, redis } = member;
    peers.serve(reshard, (order) => executeOrder(this.#admin, order));
    peers.serve(setIntake, async (intake) => {
      await commitFrame(member, this.#clock, intakeFrame.of(intake));
      if (coordinator.stateMachine.resharding.serial !== intake.serial)
        throw new Error('it knows a later step of the change');
    });
    peers.serve(countShards, (count) => commitFrame(member, this.#clock, countFrame.of(count)));
    peers.serve(survey, (request) => surveySlots(keyspace, request, this.#heavyBytes, this.#clock));
    peers.serve(listReplicas, () => redis.context.downstreamReplicas.addresses);
  }

  get #present(): MemberComponents {
    if (this.#member === null) throw new Error('the node is not assembled yet');
    return this.#member;
  }

  /** Null unless this process leads shard 0. */
  get #admin(): ReshardingAdmin | null {
    return this.#member?.raft.role === 'leader' ? (this.#leading?.admin ?? null) : null;
  }

  /** Enters the summary into the record of shard 0, once this leader has published that. */
  #publishSummary(admin: ReshardingAdmin): void {
    const { raft, coordinator } = this.#present;
    const { serial, isRunning } = coordinator.stateMachine.resharding;
    const { peers } = this.#node;
    const record = peers.recordOf(0);
    if (!isRunning && record.resharding === undefined) return;
    const nowMs = this.#clock.now();
    if (serial === this.#summary.serial && nowMs < this.#summary.dueMs) return;
    if (record.term !== raft.status.term || record.leader !== coordinator.node) return;
    this.#summary = { serial, dueMs: nowMs + summaryEveryMs };
    const resharding = summaryOf(admin.view);
    if (JSON.stringify(resharding) === JSON.stringify(record.resharding)) return;
    peers.merge(withShard(peers.map, 0, { ...record, resharding, version: record.version + 1 }));
  }
}
