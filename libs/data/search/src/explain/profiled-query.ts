import { formatDouble } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { unsupported } from '../queries/query-arguments.ts';
import type { Answer, FinishingHost, Query, ShardContent, ShardResult } from '../queries/query.ts';
import type { TermStatistics } from '../selection/selection.ts';
import { Pace } from '../tables/pace.ts';
import { Profiler } from './profiler.ts';
import type { Profile } from './profiler.ts';

interface ProfiledResult {
  readonly result: ShardResult;
  readonly profile: Profile;
}

/** FT.PROFILE around an FT.SEARCH or FT.AGGREGATE. */
export class ProfiledQuery implements Query {
  readonly cursor = null;
  readonly #query: Query;
  readonly #now: () => number;
  readonly #parsingMs: number;

  /** @param now a monotonic clock in milliseconds */
  constructor(parse: () => Query, now: () => number) {
    const startMs = now();
    this.#query = parse();
    this.#parsingMs = now() - startMs;
    this.#now = now;
    if (this.#query.cursor !== null) throw unsupported('WITHCURSOR in FT.PROFILE');
  }

  get dialect(): number {
    return this.#query.dialect;
  }

  get timeoutMs(): number | null {
    return this.#query.timeoutMs;
  }

  get topScoreRound(): Query['topScoreRound'] {
    return this.#query.topScoreRound;
  }

  get needsStatistics(): boolean {
    return this.#query.needsStatistics;
  }

  statistics(shard: ShardContent): Steps<TermStatistics> {
    return this.#query.statistics(shard);
  }

  *partial(shard: ShardContent, statistics: TermStatistics | null): Steps<ProfiledResult> {
    const tracer = new Profiler(this.#now);
    let loaded = 0;
    const valueOf = (key: string) => {
      loaded++;
      return shard.valueOf(key);
    };
    const result = yield* tracer.run(
      this.#query.partial({ ...shard, valueOf, tracer }, statistics),
    );
    tracer.ended('Loader', loaded);
    return { result, profile: yield* tracer.report(shard.view, this.#parsingMs) };
  }

  *finish(results: readonly ShardResult[], host: FinishingHost = {}): Steps<Answer> {
    const parts = results as readonly ProfiledResult[];
    const merging = new Profiler(this.#now);
    const answer = yield* merging.run(
      this.#query.finish(
        parts.map(({ result }) => result),
        host,
      ),
    );
    const { workMs } = merging;
    const profile = {
      Shards: parts.map((part) => part.profile),
      Coordinator: {
        'Total coordinator time': (host.elapsedMs ?? 0) + workMs,
        'Post-processing time': workMs,
      },
    };
    return { ...answer, write: (reply) => writeBoth(reply, answer, profile) };
  }
}

function* writeBoth(reply: ReplySink, answer: Answer, profile: Profile): Steps {
  if (reply.protocol === 2) reply.array(2);
  else {
    reply.map(2);
    reply.simple('Results');
  }
  yield* answer.write(reply);
  if (reply.protocol === 3) reply.simple('Profile');
  yield* writeProfile(reply, profile, new Pace());
}

function* writeProfile(reply: ReplySink, profile: Profile, pace: Pace): Steps {
  const entries = Object.entries(profile);
  reply.map(entries.length);
  for (const [name, value] of entries) {
    reply.simple(name);
    if (typeof value === 'string') reply.bulk(value);
    else if (Array.isArray(value)) {
      reply.array(value.length);
      for (const item of value) yield* writeProfile(reply, item, pace);
    } else if (typeof value !== 'number') yield* writeProfile(reply, value as Profile, pace);
    else if (/time$/i.test(name)) reply.double(formatDouble(Number(value.toFixed(6))));
    else reply.integer(value);
  }
  if (pace.isDue(3000)) yield;
}
