/** How many changes the data have had recently. */
export type WriteLoad = 'none' | 'light' | 'heavy';

/** With more changes between two ticks, time counts for more than memory. */
const busyChanges = 1000;
/** Each busy tick lets the load count as heavy for so many more, up to about a second. */
const lingeringTicks = 4;
const lingeringTicksMax = 10;

/**
 * Tells the end of a load from a pause between its bursts. In each pause, a thorough compaction and
 * a major garbage collection would free memory that the next burst takes again.
 */
export class WriteLoadMeter {
  #changes = 0;
  #heavyTicks = 0;

  /** Call it at each tick, with the number of all changes so far. */
  next(changes: number): WriteLoad {
    const recent = changes - this.#changes;
    this.#changes = changes;
    const ticks = this.#heavyTicks + (recent > busyChanges ? lingeringTicks : -1);
    this.#heavyTicks = Math.max(0, Math.min(ticks, lingeringTicksMax));
    return this.#heavyTicks > 0 ? 'heavy' : recent > 0 ? 'light' : 'none';
  }
}
