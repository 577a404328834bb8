import type { Cancel } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { foundCluster } from '@kiwi/replica';
import { SimulatedNetwork } from '../../network/simulated-network.ts';
import { eventually } from '../../stage/waiting.ts';
import { Scheduler } from '../../time/scheduler.ts';
import { Violation } from '../../violation.ts';
import { History } from './history.ts';
import { Member } from './member.ts';
import { defaultSetup } from './setup.ts';
import type { ReplicaStage, Setup } from './setup.ts';

export interface ReplicaScenario extends Partial<Setup> {
  /** It begins when all members are ready, and throws if the library breaks a promise. */
  readonly exercise: (service: Service) => Promise<void>;
}

/** The members of a replicated journal, and everything around them. */
export class Service implements ReplicaStage {
  readonly scheduler: Scheduler;
  readonly history: History;
  readonly setup: Setup;
  readonly plan: ReplicaStage['plan'];
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly note: ReplicaStage['note'];
  readonly reached: ReplicaStage['reached'];
  /** Those that the operator wants in the cluster. */
  members: Member[] = [];
  /** The program of every member that gets ready from now on. */
  onReady: ((member: Member) => void) | null = null;
  readonly #all: Member[] = [];
  #hosts = 0;

  constructor(
    setup: Partial<Setup>,
    random: SeededRandom,
    observers: Pick<ReplicaStage, 'note' | 'reached'>,
  ) {
    const { electionTimeoutMs, timeoutMs } = (this.setup = { ...defaultSetup, ...setup });
    this.scheduler = new Scheduler(this.setup.ages?.wallClockMs);
    this.history = new History(this);
    this.plan = {
      heartbeatMs: electionTimeoutMs / 10,
      electionTimeoutMinMs: electionTimeoutMs,
      electionTimeoutMaxMs: 2 * electionTimeoutMs,
      requestTimeoutMs: timeoutMs,
    };
    this.random = random;
    this.network = new SimulatedNetwork(this.scheduler, random.fork());
    this.note = observers.note;
    this.reached = observers.reached;
  }

  get seeds(): string[] {
    return this.members.map(({ address }) => address);
  }

  get leader(): Member | undefined {
    return this.members.find((it) => it.isReady && it.replica.leader === it.name);
  }

  /** The leader, and then the others. */
  get cast(): [Member, Member, Member] {
    const { leader, members } = this;
    if (leader === undefined) throw new Violation('liveness', 'no member leads');
    return [leader, ...members.filter((it) => it !== leader)] as [Member, Member, Member];
  }

  get cluster(): ReplicaStage['cluster'] {
    const leaderOf = () => (this.leader ? { machine: this.leader } : null);
    return { machines: this.members, processes: this.#all, groups: 1, leaderOf };
  }

  drawDuration(): number {
    const { random, plan } = this;
    const nearMs = random.pick([
      plan.heartbeatMs,
      plan.electionTimeoutMaxMs,
      plan.requestTimeoutMs,
    ]);
    return nearMs * random.between(0.3, 1.5);
  }

  newHost(): string {
    return `10.0.0.${++this.#hosts}`;
  }

  /** Returns a member with an empty disk, which has not started. */
  add(): Member {
    const name = `m${this.#all.length + 1}`;
    const member: Member = new Member(this, name, this.newHost(), () => this.onReady?.(member));
    member.version = this.members[0]?.version ?? 1;
    member.expected = this.members[0]?.expected ?? null;
    this.#all.push(member);
    this.members = [...this.members, member];
    return member;
  }

  /** @param prepare works on the first member, before the others join it */
  async found(prepare: (founder: Member) => Promise<void>): Promise<void> {
    const founder = this.add();
    await founder.run(foundCluster);
    await prepare(founder);
    while (this.members.length < this.setup.members) this.add();
    await this.startAll();
  }

  startAll(): Promise<void> {
    for (const member of this.members) member.start();
    return this.settled();
  }

  /** Waits until all members are ready, follow one leader, and know each other as voters. */
  settled(): Promise<void> {
    const wanted = this.members.map(({ name, address }) => `${name} ${address} voter`).sort();
    return this.untilEach(({ replica }) => {
      const known = replica.members.map(({ id, address, role }) => `${id} ${address} ${role}`);
      if (known.sort().join() !== wanted.join()) return `knows the members ${known.join(', ')}`;
      return replica.leader === this.leader?.name ? null : `follows ${replica.leader}`;
    });
  }

  /** Waits until all members are ready, and none has an obstacle. */
  untilEach(obstacleOf: (member: Member) => string | null): Promise<void> {
    return eventually(this, () => {
      for (const member of this.members) {
        const obstacle = member.isReady ? obstacleOf(member) : 'is not ready';
        if (obstacle !== null) return `${member.name} ${obstacle}`;
      }
      return null;
    });
  }

  isolate({ host }: Member): Cancel {
    return this.network.links.impair({ affects: (...hosts) => hosts.includes(host), isCut: true });
  }

  /** Every member must take a write, and have the journal that the callers have seen. */
  async check(): Promise<void> {
    await this.settled();
    for (const { replica } of this.members) await this.history.submit(replica);
    for (const { replica } of this.members) await this.history.check(replica);
  }
}
