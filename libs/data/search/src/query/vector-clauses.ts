import { fieldNamed } from '../definition/index-definition.ts';
import type { Field, VectorFieldDefinition } from '../definition/index-definition.ts';
import { faultOfQueryVector } from '../documents/vector-fault.ts';
import { foldCase } from '../text/fold-case.ts';
import { quoted } from '../text/quoted.ts';
import type { QueryScanner } from './query-scanner.ts';
import type { KnnClause, VectorRangeNode } from './query-tree.ts';

/** These tell Redis how hard to search. Kiwi checks them, and has no use for them. */
const effortOptions = [
  'ef_runtime',
  'epsilon',
  'batch_size',
  'shard_k_ratio',
  'search_window_size',
  'search_buffer_capacity',
];
const policies = ['batches', 'adhoc_bf'];

/** A clause whose distance may have no name yet. */
type UnnamedKnn = Omit<KnnClause, 'distanceName'> & { distanceName: string | null };

/** Reads what follows `=>[`, with the closing bracket. */
export function readKnn(scanner: QueryScanner): UnnamedKnn {
  scanner.skipBlanks();
  scanner.needDialect2('KNN');
  if (scanner.match(/knn\b/iy) === null) throw scanner.error('expected KNN');
  const count = scanner.number(
    'the number of neighbours',
    (it) => Number.isSafeInteger(it) && it >= 0,
  );
  scanner.expect('@');
  const field = scanner.typed(scanner.field(), 'VECTOR');
  const knn: UnnamedKnn = {
    field: field.position,
    count,
    vector: readVector(scanner, field),
    distanceName: null,
  };
  while (!scanner.accept(']')) {
    const start = scanner.at;
    scanner.countClauses(1);
    const name = scanner.word('an option of KNN, or ]');
    const folded = foldCase(name);
    const option = readVectorOption(
      scanner,
      folded === 'as' ? 'yield_distance_as' : folded,
      knn.distanceName,
    );
    if (option === null) throw scanner.error(`KNN does not support ${quoted(name)}`, start);
    Object.assign(knn, option);
  }
  return knn;
}

/** Reads what follows `[VECTOR_RANGE`, without the closing bracket. */
export function readVectorRange(scanner: QueryScanner, named: Field): VectorRangeNode {
  scanner.needDialect2('VECTOR_RANGE');
  const field = scanner.typed(named, 'VECTOR');
  const radius = scanner.number('a radius that is not negative', (it) => it >= 0);
  const vector = readVector(scanner, field);
  return { kind: 'vectorRange', field: field.position, radius, vector, distanceName: null };
}

/**
 * Reads the value of an option, and returns what it changes. The result is null for an unknown one.
 *
 * @param distanceName the name that the clause has given its distance so far
 */
export function readVectorOption(
  scanner: QueryScanner,
  name: string,
  distanceName: string | null,
): { distanceName?: string } | null {
  scanner.skipBlanks();
  const start = scanner.at;
  if (name === 'yield_distance_as') {
    if (distanceName !== null) throw scanner.error('the distance has a name already');
    return { distanceName: claimName(scanner, scanner.value('a name for the distance'), start) };
  }
  if (name === 'hybrid_policy') {
    if (policies.includes(foldCase(scanner.value('a policy')))) return {};
    throw scanner.error('expected BATCHES or ADHOC_BF', start);
  }
  if (name === 'use_search_history') {
    if (/^(?:on|off|auto)$/i.test(scanner.value('ON, OFF or AUTO'))) return {};
    throw scanner.error('expected ON, OFF or AUTO', start);
  }
  if (!effortOptions.includes(name)) return null;
  scanner.number('a positive number', (it) => it > 0);
  return {};
}

/** Returns the name of a distance, if nothing else has it. */
export function claimName(scanner: QueryScanner, name: string, at: number): string {
  if (fieldNamed(scanner.definition, name) !== undefined) {
    throw scanner.error(`Property ${quoted(name)} already exists in schema`, at);
  }
  if (scanner.distanceNames.has(name)) {
    throw scanner.error(`Property ${quoted(name)} specified more than once`, at);
  }
  scanner.distanceNames.add(name);
  return name;
}

function readVector(scanner: QueryScanner, field: VectorFieldDefinition): string {
  if (!field.isIndexed) throw scanner.error(`the field ${quoted(field.name)} has NOINDEX`);
  if (scanner.skipBlanks() !== '$') throw scanner.error('expected a parameter with the vector');
  const start = scanner.at;
  const vector = scanner.parameter();
  const fault = faultOfQueryVector(field, vector);
  if (fault !== null) throw scanner.error(fault, start);
  return vector;
}
