import { CommandError } from '@kiwi/commands';
import type { DistanceMetric } from '../definition/index-definition.ts';
import { QueryArguments } from '../queries/query-arguments.ts';

/** What follows COMBINE. A document's score is the sum of its shares from both lists. */
export interface Fusion {
  /** How many hits of each list count. */
  readonly window: number;
  readonly scoreName: string | null;
  /** @param rank it begins with 1 */
  shareOf(list: 'text' | 'vector', rank: number, score: number): number;
}

/** These are Redis's defaults. */
const defaults = { WINDOW: 20, CONSTANT: 60, ALPHA: 0.3, BETA: 0.7 };

export function readFusion(args: QueryArguments): Fusion {
  const isGiven = args.accept('COMBINE');
  const isLinear = isGiven && args.accept('LINEAR');
  if (isGiven && !isLinear && !args.accept('RRF')) {
    throw new CommandError('ERR COMBINE needs RRF or LINEAR');
  }
  const method = isLinear ? 'LINEAR' : 'RRF';
  const list = new QueryArguments(
    isGiven && /^\d+$/.test(args.keyword()) ? args.listOf(method) : [],
  );
  const settings = { ...defaults };
  let scoreName: string | null = null;
  while (list.hasMore) {
    const name = (isLinear ? (['ALPHA', 'BETA'] as const) : (['CONSTANT'] as const)).find(
      (setting) => list.accept(setting),
    );
    if (name !== undefined) settings[name] = list.numberOf(name);
    else if (list.accept('WINDOW')) settings.WINDOW = list.countOf('WINDOW');
    else if (list.accept('YIELD_SCORE_AS')) scoreName = list.textOf('YIELD_SCORE_AS');
    else throw list.unknown(method);
  }
  if (isGiven && args.accept('YIELD_SCORE_AS')) scoreName = args.textOf('YIELD_SCORE_AS');
  const { WINDOW: window, CONSTANT: constant, ALPHA: text, BETA: vector } = settings;
  if (!Number.isFinite(constant + text + vector) || constant < 0) {
    throw new CommandError(`ERR ${method} needs finite numbers, and CONSTANT must not be negative`);
  }
  const weights = { text, vector };
  return {
    window,
    scoreName,
    shareOf: (from, rank, score) => (isLinear ? weights[from] * score : 1 / (constant + rank)),
  };
}

/** A score that is 1 for equal vectors, and falls towards 0 with their distance. */
export function similarityOf(distance: number, metric: DistanceMetric): number {
  if (Number.isNaN(distance)) return 0;
  return metric === 'L2' ? 1 / (1 + distance) : (2 - distance) / 2;
}
