import { watchSharedTimer } from './real-clock.ts';
import { nextSharedTimer, onSharedTimer, untilSharedTimerMs } from './shared-timer.ts';

/** @deprecated Use `onSharedTimer`. */
export const onBeat = onSharedTimer;
/** @deprecated Use `nextSharedTimer`. */
export const nextBeat = nextSharedTimer;
/** @deprecated Use `untilSharedTimerMs`. */
export const untilBeatMs = untilSharedTimerMs;
/** @deprecated Use `watchSharedTimer`. */
export const watchBeats = watchSharedTimer;
