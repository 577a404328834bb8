import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import { realProcess } from './process-view.ts';
import type { ProcessView } from './process-view.ts';

/** Everything that a server takes from the outside world. A simulator replaces all of it. */
export interface ServerEnvironment {
  readonly clock: Clock;
  readonly random: Randomness;
  readonly process: ProcessView;
  /** The tickets of each connection follow this number. Default: 0. */
  readonly serialsFrom?: number | undefined;
}

/** Completes an environment with the real clock, randomness and process. */
export function environmentOf({
  clock = realClock,
  random = realRandomness,
  process = realProcess,
  serialsFrom,
}: Partial<ServerEnvironment> = {}): ServerEnvironment {
  return { clock, random, process, serialsFrom };
}
