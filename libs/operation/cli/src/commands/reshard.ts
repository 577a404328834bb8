import { pause, realClock } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { shardsMax } from '@kiwi/sharding';
import type { ReshardProgress, ReshardRequest } from '@kiwi/sharding';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import type { Target } from '../node/target.ts';
import type { Print } from '../output.ts';
import { fromTo, isRunning, outcomeText } from '../shards/change-text.ts';
import { planText } from '../reshard/plan-text.ts';
import { ProgressDisplay } from '../reshard/progress-display.ts';
import { ReshardClient } from '../reshard/reshard-client.ts';

const pollMs = 500;

export interface ReshardFlags {
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly allowDivided?: boolean;
  readonly allowPause?: boolean;
  readonly stop?: boolean;
}

type Order = ReshardRequest | 'follow' | 'stop';

interface Result {
  readonly exitCode: number;
  readonly value: unknown;
  readonly text: string;
}

/** What a command line asks for. @throws CliError if it makes no sense */
export function orderOf(shards: string | undefined, flags: ReshardFlags): Order {
  const { dryRun = false, force = false, allowPause = false, stop = false } = flags;
  const hasFlag = dryRun || force || allowPause || flags.allowDivided === true;
  if (stop && (shards !== undefined || hasFlag)) {
    throw new CliError(
      '--stop takes no number, and none of --dry-run, --force, --allow-divided and --allow-pause.',
    );
  }
  if (shards === undefined && hasFlag) {
    throw new CliError('Name the new number of shards, as in "kiwi reshard 4 --dry-run".');
  }
  if (shards === undefined) return stop ? 'stop' : 'follow';
  if (!/^[1-9]\d*$/.test(shards) || Number(shards) > shardsMax) {
    throw new CliError(
      `"${shards}" is no number of shards. Use a whole number from 1 to ${shardsMax}.`,
    );
  }
  const consents = { force, allow_pause: allowPause, allow_divided: flags.allowDivided === true };
  return { shards: Number(shards), dry_run: dryRun, ...consents };
}

/** Executes `kiwi reshard`, and returns its exit code. The cluster itself conducts the change. */
export async function reshard(
  target: Target,
  order: Order,
  print: Print,
  environment: Pick<CliEnvironment, 'stderr' | 'stopSignal'>,
  clock: Clock = realClock,
): Promise<number> {
  const display = new ProgressDisplay(environment.stderr, clock);
  const client = await ReshardClient.at(target, clock, (sentence) => display.tell(sentence));
  const run = new ReshardRun(client, display, clock);
  const interrupted = environment.stopSignal().then(() => run.interruption(order));
  const { exitCode, value, text } = await Promise.race([run.execute(order), interrupted]).finally(
    () => {
      client.close();
      display.close();
    },
  );
  print(value, () => text);
  return exitCode;
}

class ReshardRun {
  readonly #client: ReshardClient;
  readonly #display: ProgressDisplay;
  readonly #clock: Clock;
  /** Whether the cluster has accepted the order. */
  #isAccepted = false;
  #latest: ReshardProgress | null = null;

  constructor(client: ReshardClient, display: ProgressDisplay, clock: Clock) {
    this.#client = client;
    this.#display = display;
    this.#clock = clock;
  }

  async execute(order: Order): Promise<Result> {
    if (order === 'stop') return this.#follow(await this.#client.stop(), () => true);
    if (order === 'follow') {
      const progress = await this.#client.progress();
      const { change } = progress;
      if (change !== null && isRunning(change))
        this.#display.tell(`A change ${fromTo(change)} is running.`);
      return this.#follow(progress, (end) => change === null || isDone(end, change.to));
    }
    const answer = await this.#client.request(order);
    const text = planText(answer);
    if (answer.state !== 'started') {
      return { exitCode: answer.refusals.length === 0 ? 0 : 1, value: answer, text };
    }
    this.#isAccepted = true;
    if (text !== '') this.#display.tell(text);
    return this.#follow(await this.#client.progress(), (end) => isDone(end, order.shards));
  }

  /** It says only what is known, because a request may be on its way. */
  interruption(order: Order): Result {
    const value = { interrupted: true, ...this.#latest };
    return { exitCode: 3, value, text: `Interrupted. ${this.#fateOf(order)}` };
  }

  #fateOf(order: Order): string {
    if (typeof order === 'object' && order.dry_run === true) return 'Nothing has changed.';
    if (!this.#isAccepted) return '"kiwi reshard" shows whether a change is running.';
    if (order === 'stop') return 'The change still stops. "kiwi reshard" follows it.';
    return 'The change goes on. "kiwi reshard" follows it, and "kiwi reshard --stop" stops it.';
  }

  /** Waits until no change runs. If another one replaces the first, it follows that one. */
  async #follow(
    first: ReshardProgress,
    isSuccess: (end: ReshardProgress) => boolean,
  ): Promise<Result> {
    this.#isAccepted = true;
    let progress = (this.#latest = first);
    while (progress.change !== null && isRunning(progress.change)) {
      const { id } = progress.change;
      this.#display.show(progress.change);
      await pause(this.#clock, pollMs);
      progress = this.#latest = await this.#client.progress();
      if (progress.change !== null && progress.change.id !== id) {
        this.#display.tell(`Somebody has begun another change, ${fromTo(progress.change)}.`);
      }
    }
    const text = outcomeText(progress, await this.#client.layout());
    return { exitCode: isSuccess(progress) ? 0 : 1, value: progress, text };
  }
}

function isDone({ change }: ReshardProgress, shards: number): boolean {
  return change?.phase === 'done' && change.to === shards;
}
