import type { Cancel } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';

/** What is wrong with the packets from some hosts to others. The way back is not affected. */
export interface Impairment {
  readonly affects: (from: string, to: string) => boolean;
  /** No packet arrives. */
  readonly isCut?: boolean;
  /** The probability that a packet is lost. */
  readonly loss?: number;
  /** Each packet takes between half of this and all of it longer. */
  readonly delayMs?: number;
  /** The bandwidth of each connection. */
  readonly bytesPerMs?: number;
}

const gigabitBytesPerMs = 125_000;
const loopbackMs = 0.03;

/** Decides whether a packet from one host reaches another, and when. */
export class Links {
  readonly #random: SeededRandom;
  readonly #latencyMs: number;
  readonly #poweredHosts = new Set<string>();
  #impairments: readonly Impairment[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
    this.#latencyMs = random.pick([0.1, 0.5, 0.5, 2, 8]);
  }

  /** The impairment lasts until the result is called. Several of them add up. */
  impair(impairment: Impairment): Cancel {
    this.#impairments = [...this.#impairments, impairment];
    return () => void (this.#impairments = this.#impairments.filter((one) => one !== impairment));
  }

  setPower(host: string, isOn: boolean): void {
    if (isOn) this.#poweredHosts.add(host);
    else this.#poweredHosts.delete(host);
  }

  hasPower(host: string): boolean {
    return this.#poweredHosts.has(host);
  }

  /** Draws whether one packet arrives. */
  delivers(from: string, to: string): boolean {
    if (!this.#poweredHosts.has(to)) return false;
    if (from === to) return true;
    for (const { affects, isCut = false, loss = 0 } of this.#impairments)
      if (affects(from, to) && (isCut || this.#random.chance(loss))) return false;
    return true;
  }

  /** Draws how long one packet travels. */
  latencyMs(from: string, to: string): number {
    if (from === to) return loopbackMs * this.#random.between(1, 2);
    let ms = this.#latencyMs;
    for (const { affects, delayMs = 0 } of this.#impairments) if (affects(from, to)) ms += delayMs;
    return ms * this.#random.between(0.5, 1);
  }

  bytesPerMs(from: string, to: string): number {
    let least = gigabitBytesPerMs;
    for (const { affects, bytesPerMs = least } of this.#impairments)
      if (from !== to && affects(from, to)) least = Math.min(least, bytesPerMs);
    return least;
  }
}
