import type { Steps } from '@kiwi/keyspace';
import type { ShapeField } from '../definition/index-definition.ts';
import type { IndexView } from '../index/index-view.ts';
import type { ShapeNode } from '../query/query-tree.ts';
import type { Blobs } from '../tables/blobs.ts';
import type { Pace } from '../tables/pace.ts';
import { readShape } from '../shapes/read-shape.ts';
import { relates } from '../shapes/relations.ts';
import { boxOfPacked, packedMeets, unpacked } from '../shapes/shape.ts';
import type { DocumentSet } from '../tables/document-set.ts';
import { visitScope } from './evaluation.ts';
import type { Evaluation, Scope } from './evaluation.ts';
import type { Clause, ShapesClause } from './plan.ts';

/** An unpacked shape takes about this much more memory, and this much work for each byte. */
const unpackingFactor = 10;

export function* shapesClauseOf(
  view: IndexView,
  { field, relation, text }: ShapeNode,
  pace: Pace,
): Steps<Clause> {
  const sought = yield* readShape(text, view.definition.fields[field] as ShapeField, pace);
  const shapes = view.tables.field(field).shapes as Blobs;
  return { kind: 'shapes', shapes, relation, sought, estimate: view.size };
}

/** Scans the boxes of a scope, and tests the shapes whose box meets that of the query. */
export function* collectShapes(
  run: Evaluation,
  { shapes, relation, sought }: ShapesClause,
  scope: Scope,
  into: DocumentSet,
): Steps {
  const box = boxOfPacked(sought);
  const near = run.takeSet();
  let largest = 0;
  yield* visitScope(run, scope, 60, (document) => {
    const length = shapes.lengthOf(document);
    if (length === 0) return;
    const start = 4 * shapes.open(document);
    if (packedMeets(shapes.page.bytes, start, box)) {
      near.add(document);
      largest = Math.max(largest, length);
    } else if (relation === 'DISJOINT') into.add(document);
  });
  const heldBytes = unpackingFactor * (sought.length + largest);
  run.hold(heldBytes);
  const other = unpacked(sought);
  run.pace.spend(unpackingFactor * sought.length);
  for (const document of near.documents.subarray(0, near.size)) {
    const start = 4 * shapes.open(document);
    const length = shapes.lengthOf(document);
    const own = unpacked(shapes.page.bytes, start, start + length);
    if (run.pace.isDue(unpackingFactor * length)) yield;
    if (yield* relates(own, relation, other, run.pace)) into.add(document);
  }
  run.hold(-heldBytes);
  run.giveBack(near);
}
