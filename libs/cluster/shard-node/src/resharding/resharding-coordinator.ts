import { messageOf, pause } from '@kiwi/kernel';
import { allShards } from '@kiwi/sharding';
import { inUseFrame, phaseFrame, receiptsKeptMs } from '@kiwi/state-machine';
import type { Plan, PlanPhase } from '@kiwi/state-machine';
import type { ReshardingCoordinatorHost } from './coordinator-host.ts';
import { MoveRounds } from './move-rounds.ts';
import { about, checkSettled, learnStates } from './shard-states.ts';

const retryMs = 200;
/** A shorter time without progress is ordinary, as during an election. */
export const stalledMs = 5_000;

/** What one leader remembers about one phase. A later leader does without it. */
interface Stage {
  readonly serial: number;
  /** When this leader has first seen the phase, by its own clock. */
  readonly sinceMs: number;
  readonly rounds: MoveRounds;
  /** Whether all shards have been told if they take slots in this phase. */
  isIntakeSet: boolean;
}

/**
 * Takes the plan of shard 0 through its phases, while this member leads that shard. Every step
 * follows from replicated state and can be repeated, so any leader goes on where another has ended.
 * A former leader may take further steps, but the logs refuse those that could do harm.
 */
export class ReshardingCoordinator {
  readonly #host: ReshardingCoordinatorHost;
  readonly #onEnded: (plan: Plan) => void;
  #stage: Stage | null = null;
  #isActive = false;
  #progressMs = 0;
  #failure: string | null = null;

  /** @param onEnded is called in the leader that has ended a plan */
  constructor(host: ReshardingCoordinatorHost, onEnded: (plan: Plan) => void) {
    this.#host = host;
    this.#onEnded = onEnded;
  }

  /** Why the plan has made no progress for some seconds, or null. */
  get waiting(): string | null {
    if (!this.#isActive || this.#host.clock.now() - this.#progressMs < stalledMs) return null;
    const { plan } = this.#host.log.state;
    const mayCopy = plan?.phase === 'moving' && plan.allowsPause;
    return this.#failure ?? `a step takes long${mayCopy ? ', such as that of a heavy slot' : ''}`;
  }

  /** Call it a few times a second. */
  tick(): void {
    if (!this.#isActive && this.#isDue) void this.#coordinate();
  }

  get #isDue(): boolean {
    return this.#host.log.state.isRunning && this.#host.log.isLeader();
  }

  async #coordinate(): Promise<void> {
    const { clock, log } = this.#host;
    this.#isActive = true;
    this.#progressed();
    while (this.#isDue) {
      const { serial, plan } = log.state;
      if (this.#stage?.serial !== serial) {
        const rounds = new MoveRounds(this.#host);
        this.#stage = { serial, sinceMs: clock.now(), rounds, isIntakeSet: false };
        this.#progressed();
      }
      try {
        await this.#step(this.#stage, plan as Plan);
        this.#progressed();
      } catch (error) {
        this.#failure = messageOf(error);
        await pause(clock, retryMs);
      }
    }
    this.#isActive = false;
  }

  #progressed(): void {
    this.#progressMs = this.#host.clock.now();
    this.#failure = null;
  }

  async #step(stage: Stage, plan: Plan): Promise<void> {
    const next = await this.#work(stage, plan);
    if (next === plan.phase) return;
    const { log } = this.#host;
    await log.commit(phaseFrame.of({ serial: stage.serial, phase: next }));
    const { plan: result, isRunning } = log.state;
    if (!isRunning && result?.id === plan.id && result.phase === next) this.#onEnded(result);
  }

  /** Returns the phase that follows. @throws Error that says why the plan has to wait */
  async #work(stage: Stage, plan: Plan): Promise<PlanPhase> {
    switch (plan.phase) {
      case 'clearing':
        // Such a group has missed the changes of feeds and functions since it went out of use.
        await this.#retireUnused();
        return 'founding';
      case 'founding':
        await this.#found(stage, plan);
        return 'moving';
      case 'moving':
        if (!stage.isIntakeSet) await this.#open(stage, plan);
        return (await stage.rounds.next(stage.serial, plan)) ? 'moving' : 'ending';
      case 'ending':
        if (!stage.isIntakeSet) await this.#close(stage);
        return this.#end(stage, plan);
      default:
        await this.#close(stage);
        // The next plan retires them otherwise, and a stop must not wait for a lost machine.
        await this.#retireUnused().catch(() => undefined);
        return 'stopped';
    }
  }

  async #retireUnused(): Promise<void> {
    await about('unused shards cannot be retired', this.#host.groups.retire(await this.#count()));
  }

  /** The number of shards in use. */
  async #count(): Promise<number> {
    const { shards, slots } = this.#host;
    const { ownership } = await about('shard 0 does not answer', shards.stateOf(0));
    slots.learn(0, ownership);
    return ownership.count;
  }

  async #found({ serial }: Stage, { to }: Plan): Promise<void> {
    const { groups, shards, slots } = this.#host;
    const count = await this.#count();
    if (count >= to) return;
    await about('the new shards cannot be founded', groups.found(to));
    checkSettled(this.#host, await learnStates(this.#host));
    const after = slots.table.highestEpoch;
    const seed = async (shard: number) => {
      await shards.seed(shard, to, after);
      slots.learn(shard, (await shards.stateOf(shard)).ownership);
    };
    const added = allShards(to).slice(count);
    await Promise.all(added.map((shard) => about(`shard ${shard} is not ready`, seed(shard))));
    await this.#use(serial, to);
  }

  #use(serial: number, count: number): Promise<void> {
    const { log, slots } = this.#host;
    return log.commit(inUseFrame.of({ serial, count, after: slots.table.highestEpoch }));
  }

  async #open(stage: Stage, { to }: Plan): Promise<void> {
    const { feeds } = this.#host;
    const inUse = allShards(await this.#count());
    await about('not all processes know the shards', feeds.announce());
    await about('the clocks of the feeds cannot be raised', feeds.raiseClocks(inUse));
    await this.#setIntake(stage, to);
    stage.isIntakeSet = true;
  }

  /** Afterwards, no slot moves until the next phase. */
  async #close(stage: Stage): Promise<void> {
    await this.#setIntake(stage, 0);
    checkSettled(this.#host, await learnStates(this.#host));
    stage.isIntakeSet = true;
  }

  /** Only the first `openCount` shards take slots. */
  async #setIntake({ serial }: Stage, openCount: number): Promise<void> {
    const { shards } = this.#host;
    const set = (shard: number) =>
      about(`shard ${shard} does not answer`, shards.setIntake(shard, serial, shard < openCount));
    await Promise.all(allShards(await this.#count()).map(set));
  }

  async #end({ serial, sinceMs }: Stage, { to, phaseMs }: Plan): Promise<PlanPhase> {
    const { clock, log, slots, feeds, groups } = this.#host;
    const retiring = allShards(slots.table.count).slice(to);
    if (retiring.some((shard) => slots.table.hasSlots(shard))) return 'moving';
    if (retiring.length > 0) {
      // Retries need the receipts of these shards. The log's clock may have been set back.
      if (Math.max(log.nowMs() - phaseMs, clock.now() - sinceMs) < receiptsKeptMs) {
        await pause(clock, retryMs);
        return 'ending';
      }
      const states = await learnStates(this.#host);
      checkSettled(this.#host, states);
      const busy = states.busy.find((shard) => shard >= to);
      if (busy !== undefined) throw new Error(`shard ${busy} still has elements to return`);
      await about('the feeds cannot be handed over', feeds.leaveFloors(retiring));
      await this.#use(serial, to);
    }
    if ((await this.#count()) !== to) return 'ending';
    await about('not all processes know the shards', feeds.announce());
    await about('the emptied shards cannot be retired', groups.retire(to));
    return 'done';
  }
}
