import { GroupBackups } from '@kiwi/backup';
import { KiwiError } from '@kiwi/kernel';
import type { RestoreResult } from '@kiwi/restore';
import { decrypted } from '../../backup/key-files.ts';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import type { Stage } from '../../stage/stage.ts';
import { EventLoop } from '../../time/event-loop.ts';
import type { ClockError } from '../../time/machine-clock.ts';
import { Violation } from '../../violation.ts';
import { readerOf } from './caught-up.ts';
import type { CompleteBackup } from './caught-up.ts';
import { lastEffectMs } from './journal.ts';
import type { Append, Bounds, Journal, Lists } from './journal.ts';
import { restoreAndRead } from './restored-node.ts';
import type { Wish } from './restored-node.ts';

/** The elements that the stored log has more than once. They are the hardest ones to undo. */
async function repeatedElements(
  { scheduler, plan }: Stage,
  store: SimulatedBackupStore,
): Promise<Set<string>> {
  const target = store.attach(new EventLoop(scheduler))(plan.backupTarget);
  const firstIndexes = new Map<string, number>();
  const repeated = new Set<string>();
  const backups = new GroupBackups(await decrypted(target, plan.settings), plan.shards);
  for (const group of await backups.list()) {
    const reader = await readerOf(backups, group);
    if (reader === null) continue;
    const pieces = await Promise.all(reader.catalog.log.map((piece) => reader.entriesOf(piece)));
    for (const { index, data } of pieces.flat()) {
      const text = Buffer.from(data).toString('latin1');
      for (const [, element = ''] of text.matchAll(/journal\r\n\$\d+\r\n(e\d+)/g)) {
        // Pieces may overlap, so the same entry may come twice.
        if (!firstIndexes.has(element)) firstIndexes.set(element, index);
        else if (firstIndexes.get(element) !== index) repeated.add(element);
      }
    }
  }
  return repeated;
}

/** What the store held at some time during the faults. A disaster then would have left this. */
export interface EarlierBackup {
  readonly store: SimulatedBackupStore;
  readonly takenMs: number;
}

/** The log's times are whole milliseconds. */
const roundingMs = 2;
/** The log's clock may lead by a second, and is set back within another. */
const clockMarginMs = 2_500;

/** The refusals that docs/operating/backup.md describes, for a moment that the backup lacks. */
const lacksMoment =
  /no backup in|no checkpoint yet|progress.json is missing|does not reach back|log is incomplete|complete only up to|clock was set back|has no command|do not fit together|of which there is no backup/;
const unbounded: Bounds = { hasAllBefore: () => -Infinity, hasNoneAfter: Infinity };

/** Restores moments of a backup, and compares each with the history. */
export class RestoreCheck {
  readonly #stage: Stage;
  readonly #journal: Journal;
  readonly #clockErrors: readonly ClockError[];

  constructor(stage: Stage, journal: Journal, clockErrors: readonly ClockError[]) {
    this.#stage = stage;
    this.#journal = journal;
    this.#clockErrors = clockErrors;
  }

  async latest({ store }: CompleteBackup): Promise<void> {
    await this.#restore('latest', store, {}, true, () => ({
      ...unbounded,
      hasAllBefore: () => Infinity,
    }));
  }

  /** The result may lack writes, but none from before the moment that it reports. */
  async afterDisaster({ store, takenMs }: EarlierBackup): Promise<void> {
    const { random } = this.#stage;
    const atMs = Math.floor(takenMs - random.between(0, 4_000));
    const point = { type: 'time', timeMs: this.#stage.scheduler.startOfRun + atMs } as const;
    const wish = random.pick<Wish>([{}, {}, { point }, { point, orEarlier: true }]);
    await this.#restore('after a disaster', store, wish, false, ({ timeMs, remarks }) => {
      if (this.#clockErrors.some(({ fromMs }) => fromMs <= takenMs)) return unbounded;
      const reportedMs = timeMs - this.#stage.scheduler.startOfRun;
      if (wish.point === undefined)
        return between(reportedMs, remarks.length === 0 ? reportedMs : Infinity);
      return between(remarks.length === 0 ? atMs : reportedMs, atMs);
    });
  }

  async atSomeTime({ store, gaplessFromMs }: CompleteBackup): Promise<void> {
    const { random } = this.#stage;
    const times = this.#journal.appends.map(({ call }) =>
      Math.floor(
        random.pick([call.sentMs, call.endedMs]) - random.exponential(random.pick([2, 500])),
      ),
    );
    const isStored = (ms: number): boolean =>
      this.#stage.scheduler.startOfRun + ms >= gaplessFromMs;
    // The way to a moment after a wrong clock leads through entries with wrong times.
    const lastErrorMs = Math.max(...this.#clockErrors.map(({ toMs }) => toMs));
    const afterErrors = Number.isFinite(lastErrorMs)
      ? [Math.ceil(lastErrorMs) + clockMarginMs + 1]
      : [];
    const atMs = this.#prefer(
      [...times, ...afterErrors],
      isStored,
      (ms) => this.#isUnambiguous(ms),
      (ms) => this.#clockErrors.some(({ toMs }) => toMs < ms),
    );
    if (atMs === undefined) return;
    const wish: Wish = { point: { type: 'time', timeMs: this.#stage.scheduler.startOfRun + atMs } };
    const isDue = isStored(atMs) && this.#clockErrors.length === 0;
    await this.#restore('at a time', store, wish, isDue, () => {
      if (!this.#isUnambiguous(atMs)) return unbounded;
      if (this.#clockErrors.length > 0) this.#stage.reached('restore despite a wrong clock');
      return between(atMs, atMs);
    });
  }

  async beforeSomeCommand({ store, gaplessFromMs }: CompleteBackup): Promise<void> {
    const { random, cluster } = this.#stage;
    const journal = this.#journal;
    const isStored = ({ call }: Append) =>
      this.#stage.scheduler.startOfRun + call.sentMs > gaplessFromMs + roundingMs;
    const repeated = await repeatedElements(this.#stage, store);
    const undone = this.#prefer(
      journal.appends.filter((append) => journal.positionOf(append) >= 0),
      isStored,
      ({ elements }) => elements.some((element) => repeated.has(element)),
      ({ elements }) => elements.length > 1,
    );
    if (undone === undefined) return;
    const { key, elements, call } = undone;
    if (elements.some((one) => repeated.has(one))) this.#stage.reached('restore before a repeat');
    const words = ['RPUSH', key, random.pick(elements)];
    const hasRightClocks = this.#clockErrors.length === 0;
    // The other shards go by the time of the command.
    const isTimed = (other: string): boolean =>
      hasRightClocks || cluster.slots.ownersOf([key, other], 0, lastEffectMs(undone)).size === 1;
    const isAnswered = hasRightClocks && call.outcome.kind === 'reply';
    const wish: Wish = { point: { type: 'command', words } };
    // By a wrong clock, another shard may end before a step of a resharding that this one has
    // taken. The restore then ends before that step, and must say so.
    const mayEndEarly = !hasRightClocks && cluster.slots.hasChangedBefore(lastEffectMs(undone));
    let endsEarly = false;
    const boundsOf = ({ remarks }: RestoreResult): Bounds => {
      endsEarly = mayEndEarly && remarks.some((text) => text.includes('complete only up to'));
      const isExact = (other: string) => !endsEarly && isTimed(other);
      return {
        hasAllBefore: (other) => (isExact(other) ? call.sentMs - roundingMs : -Infinity),
        hasNoneAfter: isAnswered ? call.endedMs + roundingMs : Infinity,
      };
    };
    const isDue = isStored(undone) && hasRightClocks;
    const lists = await this.#restore('before a command', store, wish, isDue, boundsOf);
    const found = lists?.get(key)?.length;
    const expected = journal.positionOf(undone);
    if (found === undefined || found === expected || (endsEarly && found < expected)) return;
    throw new Violation(
      'restore',
      `before ${words.join(' ')}, the list had ${expected} elements, but the restored one has ${found}`,
    );
  }

  /**
   * Returns the restored lists, or null after a justified refusal.
   * @param isDue whether the backup is known to have the moment
   */
  async #restore(
    kind: string,
    store: SimulatedBackupStore,
    wish: Wish,
    isDue: boolean,
    boundsOf: (result: RestoreResult) => Bounds,
  ): Promise<Lists | null> {
    const stage = this.#stage;
    const title = `${kind} ${JSON.stringify(wish)}`;
    stage.note('restore', title);
    try {
      const { result, lists } = await restoreAndRead(stage, store, wish);
      const report = `as of ${result.timeMs - this.#stage.scheduler.startOfRun} ms. ${result.remarks.join(' ')}`;
      stage.note('restore', report);
      stage.reached(`restore ${kind}`);
      const objection = this.#journal.objectionTo(lists, boundsOf(result));
      if (objection !== null) throw new Violation('restore', `${title}, ${report}: ${objection}`);
      return lists;
    } catch (error) {
      if (!(error instanceof KiwiError)) throw error;
      if (isDue || !lacksMoment.test(error.message)) {
        throw new Violation('restore', `${title} is refused: ${error.message}`);
      }
      stage.note('restore', `is refused: ${error.message}`);
      stage.reached(`restore ${kind} refused`);
      return null;
    }
  }

  /** Whether all clocks were right around this true time, and no wrong one has ever shown it. */
  #isUnambiguous(atMs: number): boolean {
    const isNear = (fromMs: number, toMs: number): boolean =>
      fromMs - clockMarginMs <= atMs && atMs <= toMs + clockMarginMs;
    return !this.#clockErrors.some(
      (error) => isNear(error.fromMs, error.toMs) || isNear(error.shownFromMs, error.shownToMs),
    );
  }

  /** Draws an item. Mostly it has these qualities, as far as any item has them. */
  #prefer<T>(items: readonly T[], ...qualities: ((item: T) => boolean)[]): T | undefined {
    const { random } = this.#stage;
    let best = items;
    for (const quality of qualities) {
      if (best.some(quality) && random.chance(0.85)) best = best.filter(quality);
    }
    return best.length === 0 ? undefined : random.pick(best);
  }
}

function between(completeMs: number, newestMs: number): Bounds {
  return { hasAllBefore: () => completeMs - roundingMs, hasNoneAfter: newestMs + roundingMs };
}
