import { pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';

/**
 * The clients may lose this share of their speed, on average over a rest and a burst. So moves get
 * at least as much of the time, and always make progress.
 */
const lossMax = 0.25;
/** The largest share of the time for moves. What is left gives the baseline. */
const shareMax = 0.9;
const firstShare = 0.5;
/** A rest and the burst after it take about this long. */
const periodMs = 1_000;
/** After a longer break, earlier measurements say nothing about the present clients. */
const validMs = 10_000;
/** The weight that earlier periods keep with each new one. */
const decay = 0.6;
/** Clients also wait for their network, so a tiny latency that doubles is no great loss. */
const networkMs = 1;
/** A loss counts half if its baseline has only this many commands, because it may be chance. */
const noiseCommands = 20;

/** Totals since any moment. */
export interface ClientLoad {
  readonly commands: number;
  /** The sum of their latencies. */
  readonly waitedMs: number;
}

interface Sample extends ClientLoad {
  readonly ms: number;
}

const nothing: Sample = { ms: 0, commands: 0, waitedMs: 0 };

/**
 * Alternates between rests and bursts of moves, and sizes them by how much slower the clients are
 * in a burst. All sources get their requests at once, so they rest together, and none takes the
 * load of another for the baseline.
 */
export class MovePace {
  readonly #clock: Pick<Clock, 'now' | 'schedule'>;
  readonly #load: () => ClientLoad;
  #last: Sample = { ...nothing, ms: -Infinity };
  #rests = nothing;
  #bursts = nothing;
  /** The length of the last burst, or 0 if it has met no client. */
  #burstMs = 0;

  constructor(clock: Pick<Clock, 'now' | 'schedule'>, load: () => ClientLoad) {
    this.#clock = clock;
    this.#load = load;
  }

  /** Rests for what is still due, and then runs `work`, which should go on until `endMs`. */
  async burst<Result>(work: (endMs: number) => Promise<Result>): Promise<Result> {
    const clock = this.#clock;
    const restMs = Math.min(periodMs, this.#burstMs * (1 / this.#share - 1));
    const leftMs = Math.floor(this.#last.ms + restMs - clock.now());
    if (leftMs > 0) await pause(clock, leftMs);
    const rest = this.#sample();
    if (rest.ms > validMs) this.#rests = this.#bursts = nothing;
    else this.#rests = blend(this.#rests, rest);
    try {
      return await work(clock.now() + this.#share * periodMs);
    } finally {
      const burst = this.#sample();
      this.#bursts = blend(this.#bursts, burst);
      this.#burstMs = burst.commands > 0 || this.#rests.commands >= 1 ? burst.ms : 0;
    }
  }

  get #share(): number {
    const rests = this.#rests;
    const bursts = this.#bursts;
    if (rests.ms === 0) return firstShare;
    // The latency lacks the waits in sockets and for frozen slots. Those show as a lower rate.
    const expected = (rests.commands * bursts.ms) / rests.ms;
    const rate = (bursts.commands + 1) / (expected + 1);
    const speed = Math.min(1, rate, latencyOf(rests) / latencyOf(bursts));
    const loss = ((1 - speed) * rests.commands) / (rests.commands + noiseCommands);
    return Math.min(shareMax, lossMax / loss);
  }

  /** What has happened since the last call. CONFIG RESETSTAT may have lowered the totals. */
  #sample(): Sample {
    const last = this.#last;
    const now = { ...this.#load(), ms: this.#clock.now() };
    this.#last = now;
    return sampleOf((name) => Math.max(0, now[name] - last[name]));
  }
}

function latencyOf({ commands, waitedMs }: Sample): number {
  return networkMs + waitedMs / Math.max(1, commands);
}

function blend(earlier: Sample, latest: Sample): Sample {
  return sampleOf((name) => earlier[name] * decay + latest[name]);
}

function sampleOf(figure: (name: keyof Sample) => number): Sample {
  return { ms: figure('ms'), commands: figure('commands'), waitedMs: figure('waitedMs') };
}
