import { isJsonContainer, JsonArray, JsonObject } from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { bytes } from '../json-memory.ts';
import { units } from '../json-work.ts';
import type { PathWork } from '../json-work.ts';
import { compares } from './comparison.ts';
import type { Condition, Match, Selector, Step, Term } from './json-path.ts';

/** The values that the steps of a path lead to. A value comes once for each way to it. */
export function select(root: JsonNode, steps: readonly Step[], work: PathWork): Match[] {
  return new Selection(root, work).follow(root, steps);
}

/** The position of a member, or -1. */
export function positionOf(object: JsonObject, name: string, work: PathWork): number {
  work.charge(units.search(object.size) * (1 + units.text(name.length >>> 3)));
  return object.positionOf(name);
}

/** Turns an index that may count from the end into a position from 0 to `size`. */
export function clampedPosition(index: number, size: number): number {
  return index < 0 ? Math.max(0, size + index) : Math.min(index, size);
}

class Selection {
  private readonly root: JsonNode;
  private readonly work: PathWork;

  constructor(root: JsonNode, work: PathWork) {
    this.root = root;
    this.work = work;
  }

  follow(value: JsonNode, steps: readonly Step[]): Match[] {
    let matches: Match[] = [{ value, parent: null, position: 0 }];
    for (const step of steps) {
      const found: Match[] = [];
      for (const match of matches) this.take(step, match, found);
      if (found.length === 0) return found;
      matches = found;
    }
    return matches;
  }

  private take(step: Step, parent: Match, found: Match[]): void {
    const { value } = parent;
    if (!isJsonContainer(value)) return;
    for (const selector of step.selectors) {
      this.work.charge(units.value);
      this.choose(selector, parent, value, found);
    }
    if (!step.isRecursive) return;
    this.work.charge(units.value * value.size);
    value.forEachValue((inner, position) => {
      if (!isJsonContainer(inner)) return;
      const { length } = found;
      this.take(step, { value: inner, parent, position }, found);
      // Its matches keep it.
      if (found.length > length) this.work.memory.hold(bytes.match);
    });
  }

  private choose(
    selector: Selector,
    parent: Match,
    container: JsonArray | JsonObject,
    found: Match[],
  ): void {
    const { size } = container;
    switch (selector.kind) {
      case 'name': {
        if (!(container instanceof JsonObject)) return;
        const position = positionOf(container, selector.name, this.work);
        if (position >= 0) found.push(this.match(container.valueAt(position), parent, position));
        return;
      }
      case 'index': {
        const position = selector.index < 0 ? size + selector.index : selector.index;
        if (container instanceof JsonArray && position >= 0 && position < size) {
          found.push(this.element(parent, container, position));
        }
        return;
      }
      case 'slice': {
        if (!(container instanceof JsonArray)) return;
        const end = clampedPosition(selector.end, size);
        for (let at = clampedPosition(selector.start, size); at < end; at += selector.step) {
          found.push(this.element(parent, container, at));
        }
        return;
      }
      default:
        this.work.charge(units.value * size);
        container.forEachValue((value, position) => {
          if (selector.kind === 'all' || this.passes(selector.condition, value)) {
            found.push(this.match(value, parent, position));
          }
        });
    }
  }

  private element(parent: Match, array: JsonArray, position: number): Match {
    this.work.charge(units.value);
    return this.match(array.valueAt(position), parent, position);
  }

  private match(value: JsonNode, parent: Match, position: number): Match {
    this.work.memory.hold(bytes.match);
    return { value, parent, position };
  }

  /** Works like {@link holds}, and lets go of the matches that the condition has needed. */
  private passes(condition: Condition, current: JsonNode): boolean {
    const { memory } = this.work;
    const { heldBytes } = memory;
    const result = this.holds(condition, current);
    memory.heldBytes = heldBytes;
    return result;
  }

  private holds(condition: Condition, current: JsonNode): boolean {
    this.work.charge(units.value);
    switch (condition.kind) {
      case 'or':
        return condition.conditions.some((inner) => this.passes(inner, current));
      case 'and':
        return condition.conditions.every((inner) => this.passes(inner, current));
      case 'exists':
        return this.valuesOf(condition.term, current).length > 0;
      default: {
        const { kind, left, right } = condition;
        const lefts = this.valuesOf(left, current);
        const rights = this.valuesOf(right, current);
        return compares(kind, lefts, rights, right.kind === 'literal', this.work);
      }
    }
  }

  private valuesOf(term: Term, current: JsonNode): readonly JsonNode[] {
    if (term.kind === 'literal') return [term.value];
    const start = term.kind === '@' ? current : this.root;
    return this.follow(start, term.steps).map(({ value }) => value);
  }
}
