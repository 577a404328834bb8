import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import { openSocket } from '@kiwi/redis-client';
import type { Dial } from '@kiwi/redis-client';
import { realProcess } from './process-view.ts';
import type { ProcessView } from './process-view.ts';

/** Everything that a server takes from the outside world. A simulator replaces all of it. */
export interface ServerEnvironment {
  readonly clock: Clock;
  readonly random: Randomness;
  readonly process: ProcessView;
  /** Opens a connection to the followed Redis. */
  readonly dial: Dial;
}

/** Completes an environment with the real clock, randomness, process and network. */
export function environmentOf({
  clock = realClock,
  random = realRandomness,
  process = realProcess,
  dial = openSocket,
}: Partial<ServerEnvironment> = {}): ServerEnvironment {
  return { clock, random, process, dial };
}
