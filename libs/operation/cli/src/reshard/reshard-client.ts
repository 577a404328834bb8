import { messageOf, pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { ReshardAnswer, ReshardProgress, ReshardRequest } from '@kiwi/sharding';
import { RefusalError, unlessFailed, UnreachableError } from '../cli-error.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import { findShards, targetsOf } from '../shards/shard-layout.ts';
import type { ShardedCluster, ShardLayout } from '../shards/shard-layout.ts';

const path = '/cluster/reshard';
/** Before a change, the cluster measures its slots and asks every machine. */
const requestTimeoutMs = 30_000;
const progressTimeoutMs = 5_000;
const retryMs = 250;
/** This time covers an election, and the restart of a process. */
const patienceMs = 60_000;

/** The progress for a command that shows other things too. It is null if the node cannot tell. */
export function askProgress({ target }: ShardedCluster): Promise<ReshardProgress | null> {
  return unlessFailed(new AdminClient(target, 3_000).get(path));
}

/** Talks to a cluster about its resharding. It repeats a request until a machine answers. */
export class ReshardClient {
  /** The first is the one that has answered last. */
  readonly #targets: Target[];
  readonly #clock: Clock;
  readonly #tell: (sentence: string) => void;
  #isClosed = false;

  private constructor(targets: Target[], clock: Clock, tell: (sentence: string) => void) {
    this.#targets = targets;
    this.#clock = clock;
    this.#tell = tell;
  }

  /**
   * @param tell receives what happens to the connection
   * @throws UnreachableError if this node does not answer
   */
  static async at(target: Target, clock: Clock, tell: (sentence: string) => void) {
    const cluster = await findShards(target);
    const others = cluster?.layout.machines.flatMap((one) => targetsOf(cluster, one, 0)) ?? [];
    const byOrigin = new Map([target, ...others].map((one) => [one.origin, one]));
    return new ReshardClient([...byOrigin.values()], clock, tell);
  }

  /** A refusal of the plan is an answer too. */
  request(request: ReshardRequest): Promise<ReshardAnswer> {
    const doubt = request.dry_run === true ? '' : ' The change may have begun.';
    return this.#ask(doubt, (target) =>
      new AdminClient(target, requestTimeoutMs)
        .post<ReshardAnswer>(path, request)
        .catch(refusedPlan),
    );
  }

  progress(): Promise<ReshardProgress> {
    return this.#ask(' A running change goes on by itself.', (target) =>
      new AdminClient(target, progressTimeoutMs).get(path),
    );
  }

  stop(): Promise<ReshardProgress> {
    return this.#ask(' The change may still run.', (target) =>
      new AdminClient(target, requestTimeoutMs).delete(path),
    );
  }

  /** It asks only once, and is null without shards or without an answer. */
  layout(): Promise<ShardLayout | null> {
    return findShards(this.#targets[0] as Target).then(
      (cluster) => cluster?.layout ?? null,
      () => null,
    );
  }

  /** No request is sent from now on. */
  close(): void {
    this.#isClosed = true;
  }

  /** @param doubt says what remains unknown if nobody answers */
  async #ask<Answer>(doubt: string, send: (target: Target) => Promise<Answer>): Promise<Answer> {
    const deadlineMs = this.#clock.now() + patienceMs;
    for (let isLost = false; !this.#isClosed; isLost = true) {
      const target = this.#targets[0] as Target;
      try {
        const answer = await send(target);
        if (isLost) this.#tell(`Continuing at ${target.origin}.`);
        return answer;
      } catch (error) {
        const status = error instanceof RefusalError ? error.status : null;
        // The address of another machine may be another program's by now.
        const isPassing = (status === 404 && isLost) || status === 503 || status === 504;
        if (!isPassing && !(error instanceof UnreachableError)) throw error;
        if (this.#clock.now() >= deadlineMs) {
          const advice = ' Run "kiwi reshard" again when the cluster answers.';
          throw new UnreachableError(
            `${messageOf(error)}\nNo machine has served the request for a minute.${doubt}${advice}`,
          );
        }
        if (!isLost) this.#tell(`${messageOf(error)}\nTrying again, also at the other machines.`);
        this.#targets.push(this.#targets.shift() as Target);
        await pause(this.#clock, retryMs);
      }
    }
    throw new Error('The client is closed.');
  }
}

function refusedPlan(error: unknown): ReshardAnswer {
  if (!(error instanceof RefusalError) || error.status !== 409) throw error;
  const answer = JSON.parse(error.text) as Partial<ReshardAnswer>;
  if (answer.state !== 'refused') throw error;
  return answer as ReshardAnswer;
}
