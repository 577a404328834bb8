import type { Coordinator } from '@kiwi/coordinator';
import { messageOf } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { reachReadPoint } from '@kiwi/redis-server';
import { allShards, isSamePinned } from '@kiwi/sharding';
import { pinBeginFrame, pinEndFrame, pinListFrame } from '@kiwi/state-machine';
import type { EncodedFrame, PinRefusal } from '@kiwi/state-machine';
import type {
  PinFailure,
  PinnedOffer,
  PinnedReceipt,
  PinnedState,
  PinOutcome,
  PinRequest,
} from './pin-calls.ts';

const retryMs = 500;

const advice: Readonly<Record<NonNullable<PinRefusal>, string>> = {
  keys: 'The database has keys. While several shards have slots, it must be empty. To keep its keys, run "kiwi reshard 1", repeat this, and reshard again. Or use another database, or flush this one. Tokens of ONCE count as keys until they expire.',
  feed: 'The database has a feed. Drop it, and create it again afterwards.',
  following: 'The cluster follows a Redis. Repeat this after the takeover.',
  resharding: 'The number of shards is changing. Repeat this when "kiwi reshard" has ended.',
  changing: 'Another change of the pinned databases is not finished. Repeat this in a moment.',
};

export interface PinChangerHost {
  readonly coordinator: Pick<Coordinator, 'stateMachine' | 'isLeader' | 'commit' | 'transaction'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Brings a list to a member of another shard, which answers by its `adopt`. */
  readonly offer: (shard: number, offer: PinnedOffer) => Promise<PinnedReceipt>;
  /** Lets all processes that can be reached learn what the shards have logged. */
  readonly announce: () => Promise<unknown>;
}

/** Submits the frames that change the pinned databases; `pin-frames.ts` explains their steps. */
export class PinChanger {
  readonly #host: PinChangerHost;
  #finishing: Promise<PinFailure | null> | null = null;
  #retryAtMs = 0;
  /** The last failure, which the log gets only once. */
  #reason: string | undefined;

  constructor(host: PinChangerHost) {
    this.#host = host;
  }

  /** Answers in a member of shard 0, after a read index. */
  async read(): Promise<PinnedState> {
    const { coordinator } = this.#host;
    const failure = await reachReadPoint(coordinator);
    if (failure !== null) throw new Error(failure);
    const { pinned: databases, count, epoch } = coordinator.stateMachine.slots.ownership;
    return { databases, count, epoch };
  }

  /** Call it in a member of shard 0. If it rejects, the change may still happen. */
  async change({ database, isPinned }: PinRequest): Promise<PinOutcome> {
    const { pinned } = this.#host.coordinator.stateMachine;
    const outcome = (failure: PinFailure | null) => ({ databases: pinned.list, failure });
    // The request may be a repetition, whose first attempt has lost its leader.
    await this.#finish();
    const request = { database, isPinned, isOfSetting: false };
    const refusal = await this.#commit((tell) => pinBeginFrame.of(request, 0, tell));
    if (refusal === 'changing' || refusal === 'resharding') {
      return outcome({ reason: 'change_in_progress', message: advice[refusal] });
    }
    if (refusal !== null) return outcome(refused(advice[refusal]));
    const failure = await this.#finish();
    if (failure !== null || pinned.list.includes(database) === isPinned) return outcome(failure);
    return outcome(refused('Another member has taken the change back. Repeat it.'));
  }

  /** Call it in a member of any other shard. */
  async adopt(offer: PinnedOffer): Promise<PinnedReceipt> {
    const { slots } = this.#host.coordinator.stateMachine;
    const refusal = await this.#commit((tell) => pinListFrame.of(offer, 0, tell));
    return { epoch: slots.epoch, refusal: refusal && advice[refusal] };
  }

  /** Gives a shard the list of shard 0, in whose member it is called. */
  async seed(shard: number): Promise<void> {
    const offer = this.#offer;
    if (offer.serial === 0 && offer.databases.length === 0) return;
    const { refusal } = await this.#host.offer(shard, offer);
    if (refusal !== null)
      throw new Error(`shard ${shard} refuses the pinned databases: ${refusal}`);
  }

  /** Call it ten times a second. A leader finishes what an earlier one has begun. */
  tick(): void {
    const { coordinator, clock } = this.#host;
    if (!coordinator.stateMachine.pinned.isChanging || !coordinator.isLeader) return;
    if (this.#finishing === null && clock.now() >= this.#retryAtMs) void this.#finish();
  }

  get #offer(): PinnedOffer {
    const { pinned, slots } = this.#host.coordinator.stateMachine;
    const databases = pinned.change?.wanted ?? pinned.list;
    return { serial: pinned.serial, after: slots.epoch, databases };
  }

  /** Takes an open change as far as it goes now. Resolves with why it has not had its effect. */
  #finish(): Promise<PinFailure | null> {
    const { clock, coordinator, logger } = this.#host;
    if (!coordinator.stateMachine.pinned.isChanging)
      return this.#finishing ?? Promise.resolve(null);
    return (this.#finishing ??= this.#takeSteps()
      .catch((error: unknown) => inDoubt(messageOf(error)))
      .then(async (failure) => {
        const reason = failure?.message;
        if (reason !== undefined && reason !== this.#reason)
          logger.warn('pinning_failed', { reason });
        this.#reason = reason;
        await this.#host.announce();
        this.#finishing = null;
        this.#retryAtMs = clock.now() + retryMs;
        return failure;
      }));
  }

  async #takeSteps(): Promise<PinFailure | null> {
    const { pinned, slots } = this.#host.coordinator.stateMachine;
    const offer = this.#offer;
    const pins = !isSamePinned(offer.databases, pinned.list);
    const receipts = await Promise.all(
      allShards(slots.count)
        .slice(1)
        .map((shard) =>
          this.#host.offer(shard, offer).catch((error: unknown) => ({
            epoch: 0,
            refusal: `Shard ${shard} does not answer (${messageOf(error)}).`,
          })),
        ),
    );
    const obstacle = receipts.find(({ refusal }) => refusal !== null)?.refusal ?? null;
    if (obstacle !== null && !pins) return inDoubt(obstacle);
    const epochs = obstacle === null ? receipts.map(({ epoch }) => epoch) : [];
    const { serial } = offer;
    const refusal = await this.#commit((tell) => pinEndFrame.of({ serial, epochs }, 0, tell));
    // Another member has ended this step, so the list tells the outcome.
    if (refusal === 'changing') return pinned.isChanging ? this.#takeSteps() : null;
    const reason = obstacle ?? (refusal && advice[refusal]);
    if (reason === null) return null;
    // Shard 0 has given up for good. If a shard misses the way back, `tick` repeats it.
    if (pinned.isChanging) await this.#takeSteps().catch(() => null);
    return refused(reason);
  }

  async #commit(frame: (tell: (refusal: PinRefusal) => void) => EncodedFrame): Promise<PinRefusal> {
    const told: PinRefusal[] = [];
    await this.#host.coordinator.commit(frame((refusal) => told.push(refusal)));
    if (told[0] === undefined) throw new Error('the outcome of the step is unknown');
    return told[0];
  }
}

function refused(message: string): PinFailure {
  return { reason: 'refused', message };
}

function inDoubt(reason: string): PinFailure {
  const message = `The change has begun, and the cluster ends it by itself. It waits: ${reason}`;
  return { reason: 'indeterminate', message };
}
