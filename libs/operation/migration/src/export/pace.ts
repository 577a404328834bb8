import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** The part of a core that the work takes while the machine has none to spare. */
const shareWhileBusy = 0.125;
/** The system counts idle time in steps of 10 ms, so a shorter look would say little. */
const windowMs = 200;
/** More than one, because at full speed the work pushes others aside and hides their need. */
const spareCoresMin = 1.25;
/** Long enough for the share, and short enough to notice `hurry`. */
const sleepMsMax = 300;

/** Times in ms since any start. */
export interface MachineTimes {
  now(): number;
  /** The CPU time of this process. */
  used(): number;
  /** The idle time of all cores together. */
  idle(): number;
  sleep(ms: number): Promise<void>;
}

const thisMachine: MachineTimes = {
  now: () => performance.now(),
  used() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  idle: () => cpus().reduce((sum, { times }) => sum + times.idle, 0),
  sleep,
};

/**
 * Slows this process down while it would take a core from the node. A low priority would not count
 * between containers, would starve the process on a busy machine, and could not be raised again.
 */
export class Pace {
  readonly #machine: MachineTimes;
  #usedMs: number;
  #window: { readonly startMs: number; readonly spareMs: number };
  /** Until it is known, the node comes first. */
  #isMachineBusy = true;
  #isUrgent = false;

  constructor(machine = thisMachine) {
    this.#machine = machine;
    this.#usedMs = machine.used();
    this.#window = { startMs: machine.now(), spareMs: machine.idle() + this.#usedMs };
  }

  /** From now on, the work runs at full speed. */
  hurry(): void {
    this.#isUrgent = true;
  }

  /** Call it after each piece of the work. */
  async yield(): Promise<void> {
    const machine = this.#machine;
    const workedMs = machine.used() - this.#usedMs;
    this.#usedMs += workedMs;
    const elapsedMs = machine.now() - this.#window.startMs;
    if (elapsedMs >= windowMs) {
      const spareMs = machine.idle() + this.#usedMs;
      this.#isMachineBusy = (spareMs - this.#window.spareMs) / elapsedMs < spareCoresMin;
      this.#window = { startMs: machine.now(), spareMs };
    }
    if (!this.#isMachineBusy || this.#isUrgent) return;
    await machine.sleep(Math.min(sleepMsMax, workedMs / shareWhileBusy - workedMs));
  }
}
