import {
  belowScore,
  cellsCovering,
  distanceBetween,
  isWithin,
  positionOfScore,
  scoreEndOf,
  scoreOfCell,
} from '@kiwi/datatypes';
import type { Position, ReadonlySortedSetValue, SearchShape } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { exceedsLimit } from '../limits/gathering.ts';
import { WorkingMemory } from '../limits/reserving.ts';
import { SizeBudget, sizeLimit } from '../limits/size-budget.ts';
import { storeEffects, storeSortedSet } from '../sorted-set/sorted-set-at.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { writeDistance, writePosition } from './geo-arguments.ts';
import type { SearchRequest } from './search-request.ts';

/** Each member near a polygon is tested against each edge. So many tests take about a second. */
const edgeTestsMax = 250_000_000;

const tooManyEdgeTests = new CommandError(
  `ERR the vertices of the polygon times the members near it exceed ${edgeTestsMax}`,
);

const tooManyMembers = `ERR the members within the area take more than ${sizeLimit}. Search a smaller area, or use COUNT with ANY.`;
/** The memory of a `Found` beyond its member. */
const foundBytes = 200;
/** A search with ANY ends after so many further members at most. */
const readAtOnce = 1024;

/** A member within the shape. */
interface Found {
  readonly member: string;
  readonly score: number;
  readonly position: Position;
  /** From the centre, in metres; 0 if not needed. */
  distance: number;
}

/** The members within a shape, cell by cell. Stops after `limit` members, unless that is 0. */
function membersWithin(
  set: ReadonlySortedSetValue,
  shape: SearchShape,
  limit: number,
  spend: (member: string) => void,
): Found[] {
  const found: Found[] = [];
  const ranges = cellsCovering(shape).map((cell) => {
    const start = set.countBefore(belowScore(scoreOfCell(cell)));
    return { start, count: set.countBefore(belowScore(scoreEndOf(cell))) - start };
  });
  const near = ranges.reduce((sum, { count }) => sum + count, 0);
  if ('vertices' in shape && near * shape.vertices.length > edgeTestsMax) throw tooManyEdgeTests;
  const isComplete = () => limit > 0 && found.length >= limit;
  const visit = (member: string, score: number) => {
    if (isComplete()) return;
    const position = positionOfScore(score);
    if (!isWithin(shape, position)) return;
    spend(member);
    found.push({ member, score, position, distance: 0 });
  };
  for (const { start, count } of ranges) {
    for (let done = 0; done < count && !isComplete(); done += readAtOnce) {
      set.forRange(start + done, Math.min(readAtOnce, count - done), visit);
    }
  }
  return found;
}

/** The requested members in the requested order. */
function results(
  context: CommandContext,
  set: ReadonlySortedSetValue,
  request: SearchRequest,
): Found[] {
  const { shape, order, count, any, withDistance, storesDistance } = request;
  if (shape === null) return [];
  const budget = exceedsLimit(context, set)
    ? new SizeBudget(context, () => tooManyMembers, foundBytes)
    : null;
  const memory = new WorkingMemory(context);
  const found = membersWithin(set, shape, any ? count : 0, (member) => {
    budget?.spend(member);
    memory.hold(request.target === null ? foundBytes : 2 * foundBytes);
  });
  if (order !== null || withDistance || storesDistance) {
    for (const one of found) one.distance = distanceBetween(shape.center, one.position);
  }
  if (order !== null) {
    const sign = order === 'ascending' ? 1 : -1;
    found.sort((a, b) => sign * (a.distance - b.distance));
  }
  return count === 0 ? found : found.slice(0, count);
}

/** Replies to a search, or stores its result. */
export function answerSearch(
  context: CommandContext,
  set: ReadonlySortedSetValue | undefined,
  request: SearchRequest,
  reply: ReplySink,
): void {
  const { db, effects } = context;
  const found = set === undefined ? [] : results(context, set, request);
  const { target, storesDistance, unit } = request;
  if (target === null) {
    reply.array(found.length);
    for (const one of found) writeFound(reply, one, request);
    return;
  }
  const result = found.map(
    ({ member, score, distance }) => [member, storesDistance ? distance / unit : score] as const,
  );
  reply.integer(storeSortedSet(context, target, result, request.storeEvent));
  if (request.shape !== null && 'vertices' in request.shape)
    effects?.replaceAll(storeEffects(db, target));
}

function writeFound(
  reply: ReplySink,
  { member, score, position, distance }: Found,
  { unit, withDistance, withHash, withPosition }: SearchRequest,
): void {
  const details = Number(withDistance) + Number(withHash) + Number(withPosition);
  if (details > 0) reply.array(1 + details);
  reply.bulk(member);
  if (withDistance) writeDistance(reply, distance / unit);
  if (withHash) reply.integer(score);
  if (withPosition) writePosition(reply, position);
}
