import type { JsonArray, JsonNode, JsonObject } from '@kiwi/datatypes';
import { units } from '../json-work.ts';
import type { JsonWork } from '../json-work.ts';
import type { Match } from './json-path.ts';

type Container = JsonArray | JsonObject;

/** Returns what replaces a value. `match` is the number of the match that leads to it. */
export type Change = (value: JsonNode, match: number) => JsonNode;

/** The matches at a value and below it. */
interface Place {
  readonly matches: number[];
  inner: Map<number, Place> | null;
}

/**
 * A root with changes at all matches. A match inside another one changes first, so no change can
 * move the place of a later one. A value that matches twice changes twice.
 */
export function changed(
  root: JsonNode,
  matches: readonly Match[],
  change: Change,
  work: JsonWork,
): JsonNode {
  const [only] = matches;
  if (only === undefined || matches.length > 1) {
    return changedAt(root, placesOf(matches, work), change, work);
  }
  let value = change(only.value, 0);
  for (let match = only; match.parent !== null; match = match.parent) {
    work.charge(units.replacement);
    value = (match.parent.value as Container).withValueAt(match.position, value);
  }
  return value;
}

/** The matches that are not inside another one, each once. */
export function outermost(matches: readonly Match[], work: JsonWork): readonly Match[] {
  if (matches.length < 2) return matches;
  const found: Match[] = [];
  const visit = ({ matches: [first], inner }: Place): void => {
    if (first !== undefined) found.push(matches[first] as Match);
    else inner?.forEach(visit);
  };
  visit(placesOf(matches, work));
  return found;
}

/** A root without the values of these matches, which must be outermost and have a parent. */
export function without(root: JsonNode, matches: readonly Match[], work: JsonWork): JsonNode {
  work.charge(units.resizing * matches.length);
  // From the last position to the first, so that the others stay valid.
  const ordered = matches.toSorted((a, b) => b.position - a.position);
  const parents = ordered.map(({ parent }) => parent as Match);
  const remove: Change = (parent, i) =>
    (parent as Container).without((ordered[i] as Match).position);
  return changed(root, parents, remove, work);
}

function placesOf(matches: readonly Match[], work: JsonWork): Place {
  const root: Place = { matches: [], inner: null };
  const placeOf = ({ parent, position }: Match): Place => {
    if (parent === null) return root;
    work.charge(units.value);
    const siblings = (placeOf(parent).inner ??= new Map<number, Place>());
    let place = siblings.get(position);
    if (place === undefined) {
      work.charge(units.replacement);
      siblings.set(position, (place = { matches: [], inner: null }));
    }
    return place;
  };
  matches.forEach((match, i) => placeOf(match).matches.push(i));
  return root;
}

function changedAt(value: JsonNode, place: Place, change: Change, work: JsonWork): JsonNode {
  let result = value;
  for (const [position, inner] of place.inner ?? []) {
    const container = result as Container;
    work.charge(units.replacement);
    const next = changedAt(container.valueAt(position), inner, change, work);
    result = container.withValueAt(position, next);
  }
  for (const match of place.matches) result = change(result, match);
  return result;
}
