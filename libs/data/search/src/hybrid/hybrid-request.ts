import { CommandError } from '@kiwi/commands';
import { readStep } from '../aggregate/pipeline-steps.ts';
import type { Step } from '../aggregate/pipeline-steps.ts';
import { fieldNamed } from '../definition/index-definition.ts';
import type { IndexDefinition, VectorFieldDefinition } from '../definition/index-definition.ts';
import { vectorBytesOf } from '../definition/vector-definition.ts';
import { faultOfQueryVector } from '../documents/vector-fault.ts';
import { hybridWindowMax } from '../limits.ts';
import { CommonOptions, QueryArguments } from '../queries/query-arguments.ts';
import { parseQuery } from '../query/parse-query.ts';
import type { ParsedQuery, QueryNode } from '../query/query-tree.ts';
import { distanceNamesOf } from '../selection/distance-names.ts';
import type { Selection } from '../selection/selection.ts';
import { quoted } from '../text/quoted.ts';
import { readFusion } from './fusion.ts';
import type { Fusion } from './fusion.ts';

/** The arguments of FT.HYBRID. */
export interface HybridRequest {
  readonly text: Selection;
  /** Its hits have one distance. */
  readonly vector: Selection;
  readonly field: VectorFieldDefinition;
  /** The names after YIELD_SCORE_AS. */
  readonly textScoreName: string | null;
  readonly vectorScoreName: string | null;
  readonly fusion: Fusion;
  readonly steps: readonly Step[];
  readonly timeoutMs: number | null;
}

/** What follows VSIM. */
interface Similarity {
  readonly fieldName: string;
  readonly vector: string;
  count: number | null;
  radius: number | null;
  filter: string;
  scoreName: string | null;
}

const distanceName = '__distance';
const neighboursDefault = 10;

export function parseHybrid(definition: IndexDefinition, list: readonly string[]): HybridRequest {
  const args = new QueryArguments(list);
  const options = new CommonOptions();
  options.dialect = 2;
  // Some clients begin with the number of subqueries.
  args.accept('2');
  if (!args.accept('SEARCH')) throw new CommandError('ERR FT.HYBRID needs SEARCH after the index');
  const text = args.textOf('SEARCH');
  let textScoreName: string | null = null;
  while (!args.accept('VSIM')) {
    if (!args.hasMore) throw new CommandError('ERR FT.HYBRID needs VSIM after SEARCH');
    if (args.accept('YIELD_SCORE_AS')) textScoreName = args.textOf('YIELD_SCORE_AS');
    else if (args.keyword() !== 'SCORER' || !options.read(args)) throw args.unknown('SEARCH');
  }
  const similarity = readSimilarity(args);
  const fusion = readFusion(args);
  const steps: Step[] = [];
  while (args.hasMore) {
    // NOSORT allows any order, and so also that of the scores.
    if (options.read(args) || readStep(args, steps) || args.accept('NOSORT')) continue;
    throw args.unknown('FT.HYBRID');
  }
  const count = fusion.window;
  if (count < 1 || count > hybridWindowMax) {
    throw new CommandError(`ERR WINDOW must be from 1 to ${hybridWindowMax}`);
  }
  const field = vectorFieldOf(definition, similarity.fieldName);
  const filter = plainQuery(similarity.filter, definition, options).root;
  return {
    text: {
      query: plainQuery(text, definition, options),
      keys: null,
      scorer: options.scorer,
      tanhFactor: options.tanhFactor,
      areTagsFilters: true,
      order: { by: 'score' },
      count,
    },
    vector: {
      query: vectorQuery(similarity, field, vectorOf(similarity, field, options), filter, count),
      keys: null,
      scorer: null,
      order: { by: 'distance', name: distanceName, isDescending: false },
      count,
    },
    field,
    textScoreName,
    vectorScoreName: similarity.scoreName,
    fusion,
    steps,
    timeoutMs: options.timeoutMs,
  };
}

function readSimilarity(args: QueryArguments): Similarity {
  const similarity: Similarity = {
    fieldName: args.textOf('VSIM').replace(/^@/, ''),
    vector: args.textOf('VSIM'),
    count: null,
    radius: null,
    filter: '*',
    scoreName: null,
  };
  for (const method of ['KNN', 'RANGE'] as const) {
    if (!args.accept(method)) continue;
    readMethod(similarity, method, new QueryArguments(args.listOf(method)));
    break;
  }
  // A later FILTER belongs to the pipeline.
  for (let isFiltered = false; ;) {
    if (args.accept('YIELD_SCORE_AS')) similarity.scoreName = args.textOf('YIELD_SCORE_AS');
    else if (!isFiltered && args.accept('FILTER')) {
      similarity.filter = readFilter(args);
      isFiltered = true;
    } else return similarity;
  }
}

/** The scan needs no tuning, so it only checks those arguments. */
function readMethod(similarity: Similarity, method: 'KNN' | 'RANGE', args: QueryArguments): void {
  const isKnn = method === 'KNN';
  while (args.hasMore) {
    if (args.accept('YIELD_SCORE_AS')) similarity.scoreName = args.textOf('YIELD_SCORE_AS');
    else if (isKnn && args.accept('K')) similarity.count = args.countOf('K');
    else if (isKnn && args.accept('EF_RUNTIME')) args.countOf('EF_RUNTIME');
    else if (isKnn && args.accept('SHARD_K_RATIO')) args.numberOf('SHARD_K_RATIO');
    else if (!isKnn && args.accept('RADIUS')) similarity.radius = args.numberOf('RADIUS');
    else if (!isKnn && args.accept('EPSILON')) args.numberOf('EPSILON');
    else throw args.unknown(method);
  }
  if (isKnn ? similarity.count === null : (similarity.radius ?? -1) < 0) {
    throw new CommandError(`ERR ${method} needs ${isKnn ? 'K' : 'a RADIUS from 0 on'}`);
  }
}

/** `FILTER query`, or `FILTER count query [POLICY p] [BATCH_SIZE n]`. */
function readFilter(args: QueryArguments): string {
  if (!/^\d+$/.test(args.keyword())) return args.textOf('FILTER');
  const list = new QueryArguments(args.listOf('FILTER'));
  const filter = list.textOf('FILTER');
  while (list.hasMore) {
    if (list.accept('BATCH_SIZE')) list.countOf('BATCH_SIZE');
    else if (
      !list.accept('POLICY') ||
      !['ADHOC', 'ADHOC_BF', 'BATCHES'].some((p) => list.accept(p))
    ) {
      throw list.unknown('FILTER');
    }
  }
  return filter;
}

function plainQuery(text: string, definition: IndexDefinition, options: CommonOptions) {
  const query = parseQuery(text, definition, options);
  if (distanceNamesOf(query).length === 0) return query;
  throw new CommandError('ERR FT.HYBRID compares vectors only in VSIM, and not in its queries');
}

function vectorFieldOf(definition: IndexDefinition, name: string): VectorFieldDefinition {
  const field = fieldNamed(definition, name);
  if (field?.type === 'VECTOR' && field.isIndexed) return field;
  throw new CommandError(`ERR VSIM needs an indexed VECTOR field, not ${quoted(name)}`);
}

/** A blob may begin with `$` too, so only a known name counts as a parameter. */
function vectorOf(
  { vector }: Similarity,
  field: VectorFieldDefinition,
  { parameters }: CommonOptions,
): string {
  const parameter = vector.startsWith('$') ? parameters.get(vector.slice(1)) : undefined;
  if (parameter === undefined && /^\$\w+$/.test(vector)) {
    throw new CommandError(`ERR No such parameter ${quoted(vector.slice(1))}`);
  }
  const blob = parameter ?? vector;
  const bytes = vectorBytesOf(field);
  if (blob.length !== bytes) {
    throw new CommandError(`ERR the vector of VSIM has ${blob.length} bytes, and not ${bytes}`);
  }
  const fault = faultOfQueryVector(field, blob);
  if (fault !== null) throw new CommandError(`ERR VSIM: ${fault}`);
  return blob;
}

function vectorQuery(
  { count, radius }: Similarity,
  { position: field }: VectorFieldDefinition,
  vector: string,
  filter: QueryNode,
  window: number,
): ParsedQuery {
  if (radius === null) {
    const wanted = Math.min(count ?? neighboursDefault, window);
    return { root: filter, knn: { field, count: wanted, vector, distanceName } };
  }
  const range: QueryNode = { kind: 'vectorRange', field, radius, vector, distanceName };
  return {
    root: { kind: 'and', children: [filter, range], slop: null, inOrder: false },
    knn: null,
  };
}
