import type { Users } from '@kiwi/access-control';
import {
  heldKeys,
  nextFilledSlot,
  prefetchPage,
  slotCount,
  typeOf,
  visitContent,
} from '@kiwi/keyspace';
import type { ContentCursor, HeldKey, Keyspace } from '@kiwi/keyspace';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import { ContentHash } from './content-hash.ts';
import { areaCount, scriptsArea, startOf } from './digest-cursor.ts';
import type { DigestCursor } from './digest-cursor.ts';

/** A step ends with the page that takes its work beyond this many elements. */
const workPerStep = 1_000;
/** Finding a slot's keys and sending its digest cost as much as this many elements. */
const workPerArea = 8;

export interface DigestedState {
  readonly keyspace: Keyspace;
  readonly scripts: Pick<ScriptEngine, 'list'> | null;
  readonly users: Pick<Users, 'all'>;
}

export interface DigestStep {
  /** The digests of the areas that had content, in ascending order. */
  readonly digests: readonly (readonly [area: number, digest: string])[];
  /** Its area is `areaCount` at the end of a round. */
  readonly next: DigestCursor;
}

/**
 * Digests a bounded piece of the state, and changes nothing. Members with the same content get the
 * same result.
 */
export function digestStep(state: DigestedState, from: DigestCursor): DigestStep {
  const hash = new ContentHash();
  const digests: [number, string][] = [];
  let next = from;
  while (next.area < areaCount && hash.work < workPerStep) {
    const area = next.area < scriptsArea ? nextFilledSlot(state.keyspace, next.area) : next.area;
    const start = area === next.area ? next : startOf(area);
    const workBefore = hash.work;
    const rest =
      area < scriptsArea
        ? digestSlot(state.keyspace, start, hash)
        : digestRecords(state, start, hash);
    if (hash.work > workBefore) {
      digests.push([area, hash.take()]);
      hash.work += workPerArea;
    }
    next = rest ?? startOf(area + 1);
  }
  if (state.keyspace.disk !== null) prefetchStep(state.keyspace, next);
  return { digests, next };
}

/** Reads the records for the next step, which comes a moment later. */
function prefetchStep({ databases }: Keyspace, { area, place }: DigestCursor): void {
  const cursor = area < scriptsArea ? area + slotCount * place : 0;
  for (const database of databases) {
    if (database.size > 0) void prefetchPage(database, cursor, workPerStep / 2);
  }
}

/**
 * Returns where to go on, or null at the end of the slot. The cursor points right behind what was
 * digested and not at the next key, because another member may have keys in between.
 */
function digestSlot(keyspace: Keyspace, from: DigestCursor, hash: ContentHash) {
  for (const database of keyspace.databases.slice(from.db)) {
    if (database.countInSlot(from.area) === 0) continue;
    const start = database.index === from.db ? from : { ...startOf(from.area), db: database.index };
    let place = -1;
    let done = 0;
    for (const held of heldKeys(database, start.area, start.place)) {
      done = held.place === place ? done + 1 : 0;
      place = held.place;
      if (place === start.place && done < start.done) continue;
      const isBegun = place === start.place && done === start.done && start.type !== '';
      const rest = digestKey(held, start.db, isBegun ? start : null, hash);
      if (rest !== null) return { ...start, place, done, ...rest };
      if (hash.work >= workPerStep) {
        return { ...startOf(start.area), db: start.db, place, done: done + 1 };
      }
    }
  }
  return null;
}

type PlaceInValue = Pick<DigestCursor, 'type' | 'page' | 'pass'>;

function digestKey(
  { key, value, deadlineMs }: HeldKey,
  db: number,
  begun: PlaceInValue | null,
  hash: ContentHash,
): PlaceInValue | null {
  const type = typeOf(value);
  let page: ContentCursor | null = begun?.page ?? [];
  let pass = begun?.pass ?? 0;
  for (;;) {
    hash.beginPage(pass, key, `${db} ${type} ${deadlineMs}`);
    // The key got another type since the last step. The next round reads its new value.
    if (begun !== null && begun.type !== type) return null;
    const following: ContentCursor | null = visitContent(value, page, hash);
    [page, pass] = hash.needsAnotherPass ? [page, pass + 1] : [following, 0];
    if (page === null) return null;
    if (hash.work >= workPerStep) return { type, page, pass };
  }
}

/** Digests scripts and libraries, or users. Checkpoints keep the order of their lists. */
function digestRecords(state: DigestedState, from: DigestCursor, hash: ContentHash) {
  const scripts = from.area === scriptsArea ? (state.scripts?.list() ?? []) : [];
  const users = from.area === scriptsArea ? [] : state.users.all;
  let { place, pass } = from;
  while (place < scripts.length + users.length) {
    if (hash.work >= workPerStep) return { ...from, place, pass };
    const script = scripts[place];
    hash.beginPage(pass, script?.kind ?? 'user');
    hash.element(script?.source ?? JSON.stringify(users[place]?.store()));
    [place, pass] = hash.needsAnotherPass ? [place, pass + 1] : [place + 1, 0];
  }
  return null;
}
