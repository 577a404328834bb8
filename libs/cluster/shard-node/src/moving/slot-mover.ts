/**
 * The leader of a source drives its moves; `SlotMoves` in `@kiwi/state-machine` has the steps. It
 * acts only on what its log says, so any later leader goes on from there: it completes a released
 * move, and cancels any other.
 */
import type { Coordinator } from '@kiwi/coordinator';
import { messageOf, pause, withTimeout } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { droppedKeysMax, measureSlots, prefetchSlots, slotPieces } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { differenceOf, intersectionOf } from '@kiwi/sharding';
import type { Ownership, SlotRange } from '@kiwi/sharding';
import { cancelFrame, dropFrame, freezeFrame, releaseFrame } from '@kiwi/state-machine';
import type { EncodedFrame, OutgoingMove } from '@kiwi/state-machine';
import type { ShardPeers } from '../shard-peers.ts';
import type { KnownSlots } from './known-slots.ts';
import { activateMove, discardMove, offerMove, stagePieces } from './move-calls.ts';
import type { MovedSlots, MoveRequest } from './move-calls.ts';
import { MovePace } from './move-pace.ts';
import type { ClientLoad } from './move-pace.ts';
import { firstMoveKeys, heavyBytes, nextMoveKeys, weightOf } from './move-pause.ts';
import type { SlotsSize } from './move-pause.ts';
import { obstacleIn, untilExpired } from './move-target.ts';
import { nextPieces, pieceBytes } from './next-pieces.ts';
import { forwardRequeues } from './forward-requeues.ts';
import { ScriptCopy } from './script-copy.ts';

export interface MoveLimits {
  /** A move takes neighbouring slots up to these, and at least one slot. */
  readonly keysMax: number;
  readonly bytesMax: number;
  readonly pieceBytes: number;
  /** A slot whose `weightOf` is higher moves only with permission, because of its pause. */
  readonly heavyBytes: number;
}

export const defaultMoveLimits: MoveLimits = {
  keysMax: 8_000,
  bytesMax: 2 ** 20,
  pieceBytes,
  heavyBytes,
};

/** A copy is cancelled after this time without progress. Each failure doubles it. */
const patienceMs = 1_000;
const patienceMsMax = 16_000;

export interface SlotMoverHost {
  readonly coordinator: Pick<Coordinator, 'stateMachine' | 'commit' | 'isLeader' | 'expiry'>;
  readonly keyspace: Keyspace;
  readonly peers: Pick<ShardPeers, 'callLeader'>;
  readonly known: KnownSlots;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: MoveLimits;
  /** The load of this process. Its latencies include those of the mover's own frames. */
  load(): ClientLoad;
}

export class SlotMover {
  readonly #host: SlotMoverHost;
  readonly #slots: Coordinator['stateMachine']['slots'];
  readonly #pace: MovePace;
  /** How long the frames of this mover have taken in all. */
  #committingMs = 0;
  /** The DROP of the last move, which overlaps the first steps of the next. It never rejects. */
  #dropping: Promise<void> | null = null;
  #nextKeys = firstMoveKeys;
  #isWorking = false;
  #patienceMs = patienceMs;
  #lastFailure = '';

  constructor(host: SlotMoverHost) {
    this.#host = host;
    this.#slots = host.coordinator.stateMachine.slots;
    this.#pace = new MovePace(host.clock, () => {
      const { commands, waitedMs } = host.load();
      return { commands, waitedMs: waitedMs - this.#committingMs };
    });
  }

  /** Call it ten times a second. */
  tick(): void {
    const { outgoing, strays } = this.#slots;
    const hasWork = outgoing !== null || strays.length > 0;
    if (!hasWork || this.#isWorking || !this.#host.coordinator.isLeader) return;
    this.#alone(() => this.#finish()).catch((error: unknown) => {
      const reason = messageOf(error);
      if (reason !== this.#lastFailure) this.#host.logger.info('move_delayed', { reason });
      this.#lastFailure = reason;
    });
  }

  /** Answers `moveSlots`. */
  move(request: MoveRequest): Promise<MovedSlots> {
    return this.#alone(async () => {
      await this.#finish();
      return this.#pace.burst((endMs) => this.#moveUntil(endMs, request));
    });
  }

  async #moveUntil(endMs: number, { to, slots, allowsPause }: MoveRequest): Promise<MovedSlots> {
    const { clock, limits, coordinator, peers } = this.#host;
    const scripts = new ScriptCopy(to, coordinator.stateMachine, peers);
    const moved = { keys: 0, bytes: 0, heavy: [] as number[] };
    let left = intersectionOf(slots, this.#slots.slots);
    try {
      while (left.length > 0 && clock.now() < endMs) {
        await untilExpired(coordinator);
        const { first, last, keys, bytes } = await this.#measure(left[0] as SlotRange);
        left = differenceOf(left, [{ first, last }]);
        if (first === last && weightOf({ keys, bytes }) > limits.heavyBytes && !allowsPause) {
          moved.heavy.push(first);
          continue;
        }
        await this.#moveRange(to, { first, last }, { keys, bytes: Math.ceil(bytes) }, scripts);
        moved.keys += keys;
        moved.bytes += Math.ceil(bytes);
      }
    } catch (error) {
      // What has moved must be counted. The next request reports an obstacle that lasts.
      if (moved.keys === 0) throw error;
    } finally {
      await this.#dropping;
    }
    return { ...moved, ownership: this.#slots.ownership };
  }

  /** The first slots of a range that fit into one move. */
  async #measure({ first, last: lastMax }: SlotRange) {
    const { keyspace, limits: outer } = this.#host;
    const limits = { ...outer, keysMax: Math.min(outer.keysMax, this.#nextKeys) };
    await this.#untilReadable();
    // Measuring walks through the keys, and would block on those that are on disk.
    await prefetchSlots(keyspace, { first, last: lastMax }, limits.keysMax);
    await this.#untilReadable();
    return { first, ...measureSlots(keyspace, first, lastMax, limits) };
  }

  async #alone<Result>(work: () => Promise<Result>): Promise<Result> {
    const { index } = this.#slots;
    if (!this.#host.coordinator.isLeader) throw new Error(`shard ${index} has another leader`);
    if (this.#isWorking) throw new Error(`shard ${index} finishes an earlier move`);
    this.#isWorking = true;
    return work().finally(() => (this.#isWorking = false));
  }

  /** Resolves once the target serves the slots, and their DROP is on its way. */
  async #moveRange(
    to: number,
    range: SlotRange,
    { keys, bytes }: SlotsSize,
    scripts: ScriptCopy,
  ): Promise<void> {
    const { clock, limits, peers } = this.#host;
    const offer = { bytes, listsScripts: !scripts.hasBegun };
    const consent = await peers.callLeader(to, offerMove, offer);
    await scripts.begin(consent);
    const basis = consent.ownership.epoch;
    const { epoch } = this.#slots;
    // A former leader may plan the same move. Only one may copy it, since their pieces differ.
    let isOwn = false;
    let obstacle = 'a client has held back the move';
    const onOutcome = (is: boolean) => {
      isOwn = is;
      obstacle = obstacleIn(this.#slots, obstacle);
    };
    await this.#commit(freezeFrame.of({ to, basis, epoch, ...range }, 0, onOutcome));
    const move = this.#slots.outgoing;
    if (!isOwn || move?.basis !== basis || move.to !== to) throw new Error(obstacle);
    try {
      // A script may have run for these slots up to the moment of their freezing.
      await scripts.update();
      const startMs = clock.now();
      const target = await this.#copy(move);
      this.#nextKeys = nextMoveKeys(keys, clock.now() - startMs);
      await this.#commit(releaseFrame.of({ number: move.number, after: target.epoch }));
      if (this.#slots.outgoing?.phase !== 'released') throw this.#cancellation();
      this.#patienceMs = patienceMs;
    } catch (error) {
      this.#patienceMs = Math.min(2 * this.#patienceMs, patienceMsMax);
      this.#nextKeys = firstMoveKeys;
      await this.#finish();
      throw error;
    }
    const { outgoing: released, strays } = this.#slots;
    const isLarge = keys > limits.keysMax || bytes > limits.bytesMax;
    if (isLarge || strays.length > 0) return this.#finish();
    // One entry ends this move, so the next FREEZE may follow it at once. If clients have added
    // too many keys for that, the log refuses that FREEZE. `tick` repeats a DROP that has failed.
    const target = await this.#tellTarget(released);
    const steps = Math.ceil(limits.keysMax / droppedKeysMax);
    this.#dropping = this.#drop(released, target, steps).catch(() => undefined);
  }

  /** Resolves with what the target says once it has all pieces. */
  async #copy({ to, number, basis, first, last }: OutgoingMove): Promise<Ownership> {
    const { clock, keyspace, limits, peers } = this.#host;
    const pieces = slotPieces(keyspace, { first, last }, limits.pieceBytes);
    const move = { from: this.#slots.index, number, basis, first, last };
    const encode = async (index: number) => {
      await this.#untilReadable();
      const { outgoing } = this.#slots;
      if (outgoing?.number !== number || outgoing.phase !== 'frozen') {
        throw this.#cancellation();
      }
      return { ...move, index, ...nextPieces(pieces, index) };
    };
    for (let sent = await encode(0); ;) {
      const staged = peers.callLeader(to, stagePieces, sent, this.#patienceMs);
      if (sent.isLast) return staged;
      const index = sent.index + sent.contents.length;
      // The pause lets the call leave, so the target logs these pieces while the next are encoded.
      [sent] = await Promise.all([pause(clock, 0).then(() => encode(index)), staged]);
    }
  }

  #cancellation(): Error {
    return new Error(obstacleIn(this.#slots, 'the move was cancelled'));
  }

  /** Ends the open move, and passes on the pending requeues. */
  async #finish(): Promise<void> {
    const slots = this.#slots;
    await this.#dropping;
    if (slots.outgoing?.phase === 'frozen') {
      await this.#commit(cancelFrame.of({ number: slots.outgoing.number }));
    }
    const move = slots.outgoing;
    if (move !== null && move.phase !== 'frozen') {
      await this.#drop(move, await this.#tellTarget(move));
    }
    await forwardRequeues(this.#host, (frame) => this.#commit(frame));
  }

  async #drop({ to, number }: OutgoingMove, target: Ownership, stepsPerEntry = 1): Promise<void> {
    this.#host.known.learn(to, target);
    while (this.#slots.outgoing?.number === number) {
      const step = () => dropFrame.of({ number, after: target.epoch });
      await this.#commit(...Array.from({ length: stepsPerEntry }, step));
    }
  }

  #tellTarget({ to, number, basis, clockMs, phase }: OutgoingMove): Promise<Ownership> {
    const { peers, keyspace } = this.#host;
    const { index: from, epoch: after } = this.#slots;
    if (phase === 'cancelled')
      return peers.callLeader(to, discardMove, { from, number, basis, after });
    const clocks = { clockMs: Math.ceil(clockMs), ...keyspace.feeds.clock.position };
    return peers.callLeader(to, activateMove, { from, number, after, ...clocks });
  }

  /** Nobody may read the keys while a long script has paused. */
  async #untilReadable(): Promise<void> {
    const { coordinator, clock } = this.#host;
    for (let waitedMs = 0; coordinator.stateMachine.isPaused; waitedMs += 10) {
      if (waitedMs >= this.#patienceMs) throw new Error('a long script is running');
      await pause(clock, 10);
    }
  }

  async #commit(...frames: EncodedFrame[]): Promise<void> {
    const { coordinator, clock } = this.#host;
    const startMs = clock.now();
    await withTimeout(clock, patienceMsMax, coordinator.commit(...frames));
    this.#committingMs += clock.now() - startMs;
  }
}
