import { KiwiError } from '@kiwi/kernel';
import { locate, routeTo } from './locate.ts';
import type { Route } from './locate.ts';
import type { RestorePoint } from './restore-point.ts';
import type { ShardLog, SlotHistory } from './shard-log.ts';
import { isBusy } from './slot-state.ts';
import type { SlotState } from './slot-state.ts';

/** Where a restore ends the log of one shard. It can only move back. */
export class ShardCut {
  readonly log: ShardLog;
  route: Route;
  /** Why the log does not reach the moment, unless the user has accepted that. */
  readonly shortfall: KiwiError | null;
  /** Whether another cut was lowered for a step that this one lacks. */
  isAwaited = false;
  #history: SlotHistory;

  private constructor(log: ShardLog, route: Route, history: SlotHistory, error: KiwiError | null) {
    this.log = log;
    this.route = route;
    this.#history = history;
    this.shortfall = error;
  }

  /** Resolves with the reason if the log has neither the moment nor an end before it. */
  static async at(log: ShardLog, point: RestorePoint): Promise<ShardCut | KiwiError> {
    const routeOf = (wanted: RestorePoint) =>
      locate(log.source, wanted, log).catch((error: unknown) => {
        if (!(error instanceof KiwiError) || error.kind === 'storage') throw error;
        return errorOfShard(log, error);
      });
    const exact = await routeOf(point);
    const shortfall = exact instanceof KiwiError ? exact : null;
    const route =
      shortfall && point.type === 'time' ? await routeOf({ ...point, orEarlier: true }) : exact;
    if (route instanceof KiwiError) return route;
    return new ShardCut(log, route, await log.historyOf(route), shortfall);
  }

  get state(): SlotState {
    const { first, steps } = this.#history;
    return steps.at(-1)?.state ?? first;
  }

  /** Whether the rest of its log can matter. It does not for a shard that just has no slots. */
  get matters(): boolean {
    const { state, log, isAwaited } = this;
    return log.group.index === 0 || state.slots.length > 0 || isBusy(state) || isAwaited;
  }

  /** Whether it has steps that another cut of the same log lacks. */
  endsAfter(other: ShardCut): boolean {
    return this.state.epoch > other.state.epoch;
  }

  /**
   * Moves back to the last entry after which the state is acceptable.
   * @throws KiwiError when the log does not reach back so far
   */
  async lowerUntil(isAcceptable: (state: SlotState) => boolean): Promise<void> {
    while (!isAcceptable(this.state)) {
      const { first, steps } = this.#history;
      const kept = steps.findLastIndex(({ state }) => isAcceptable(state)) + 1;
      const step = kept > 0 || isAcceptable(first) ? steps[kept] : undefined;
      await this.#endBefore(step ?? this.route.checkpoint);
      this.#history =
        step === undefined
          ? await this.log.historyOf(this.route)
          : { first, steps: steps.slice(0, kept) };
    }
  }

  async #endBefore({ index, timeMs }: { index: number; timeMs: number }): Promise<void> {
    const { command } = this.route;
    const completeMs = Math.min(this.route.completeMs, timeMs - 1);
    try {
      const route = await routeTo(this.log.source, index - 1);
      this.route = { ...route, command, completeMs, isShort: true };
    } catch (error) {
      if (!(error instanceof KiwiError)) throw error;
      const why = 'Slots were moving, and the other shards fit only an earlier state of this one. ';
      throw errorOfShard(this.log, error, why);
    }
  }
}

function errorOfShard({ name }: ShardLog, error: KiwiError, why = ''): KiwiError {
  if (name === null) return error;
  const text = `Shard ${name}: ${why}${error.message}`;
  return new KiwiError(error.kind, error.code, text, { cause: error });
}
