import type { Users } from '@kiwi/access-control';
import {
  databaseCount,
  heldKeys,
  nextFilledSlot,
  prefetchPage,
  revision,
  slotCount,
  typeOf,
  visitContent,
} from '@kiwi/keyspace';
import type { ContentCursor, HeldKey, Keyspace } from '@kiwi/keyspace';
import type { IndexCatalog } from '../indexes/index-catalog.ts';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import { ContentHash, workPerWindow } from './content-hash.ts';
import { Passes } from './passes.ts';

/**
 * Members compare only steps of one version. Use a new one with every change to what a step over
 * existing data covers, or to how it is computed, unless a revision switches it.
 */
export function digestVersionAt({ type, pass }: DigestCursor): number {
  return workFrom(type, pass) === workPerStep ? 1 : 2;
}

/** The state is digested in areas: the slots, the scripts with the indexes, then the users. */
const scriptsArea = slotCount;
const usersArea = slotCount + 1;
export const areaCount = slotCount + 2;

export function areaName(area: number): string {
  if (area === scriptsArea) return 'scripts';
  return area === usersArea ? 'users' : `slot ${area}`;
}

/** Where a step begins. It keeps its meaning while the state changes. */
export interface DigestCursor {
  readonly area: number;
  readonly db: number;
  /** The place of a key in its slot, or the position of a script or user. */
  readonly place: number;
  /** The number of keys with that place that are done. */
  readonly done: number;
  /** The type of the value that `page` belongs to. Empty between values. */
  readonly type: string;
  readonly page: ContentCursor;
  /** The number of passes over that page that are done. */
  readonly pass: number;
}

export function startOf(area: number): DigestCursor {
  return { area, db: 0, place: 0, done: 0, type: '', page: [], pass: 0 };
}

export function isSameCursor(a: DigestCursor, b: DigestCursor): boolean {
  return textOf(a) === textOf(b);
}

function textOf({ area, db, place, done, type, page, pass }: DigestCursor): string {
  return [area, db, place, done, type, pass, ...page].join();
}

/** A step ends with the page that takes its work beyond this many elements. */
const workPerStep = 1_000;
/** Finding a slot's keys and sending its digest cost as much as this many elements. */
const workPerArea = 8;
/** This is the work for about 4 MB. */
const workPerStepMax = 32_000;

/**
 * Each step within a long element may have to read all of it from the disk. Such a step therefore
 * takes half as much as lies behind it, so that few steps reach the end. A string stays in memory
 * while it is in use, so its steps can stay short.
 */
function workFrom(type: string, pass: number): number {
  if (type === 'string') return workPerStep;
  return Math.min(workPerStepMax, Math.max(workPerStep, (pass * workPerWindow) / 2));
}

export interface DigestedState {
  readonly keyspace: Keyspace;
  readonly scripts: Pick<ScriptEngine, 'list'> | null;
  readonly users: Pick<Users, 'all'>;
  readonly catalog?: Pick<IndexCatalog, 'current'>;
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
  // Members compare at one index of the log, so they agree on the revision.
  hash.wantsShortPages = state.keyspace.revision >= revision.fifth;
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
function prefetchStep({ slottedDatabases }: Keyspace, { area, place }: DigestCursor): void {
  const cursor = area < scriptsArea ? area + slotCount * place : 0;
  for (const database of slottedDatabases) {
    if (database.size > 0) void prefetchPage(database, cursor, workPerStep / 2);
  }
}

/**
 * Returns where to go on, or null at the end of the slot. The cursor points right behind what was
 * digested and not at the next key, because another member may have keys in between.
 */
function digestSlot(keyspace: Keyspace, from: DigestCursor, hash: ContentHash) {
  for (const database of keyspace.allDatabases.slice(from.db)) {
    if (database.countInSlot(from.area) === 0) continue;
    const start = database.index === from.db ? from : { ...startOf(from.area), db: database.index };
    let place = -1;
    let done = 0;
    for (const held of heldKeys(database, start.area, start.place)) {
      done = held.place === place ? done + 1 : 0;
      place = held.place;
      if (place === start.place && done < start.done) continue;
      const isBegun = place === start.place && done === start.done && start.type !== '';
      const rest = digestKey(
        held,
        ownerOf(keyspace, start.db, held.key),
        isBegun ? start : null,
        hash,
      );
      if (rest !== null) return { ...start, place, done, ...rest };
      if (hash.work >= workPerStep) {
        return { ...startOf(start.area), db: start.db, place, done: done + 1 };
      }
    }
  }
  return null;
}

/** The database of a key, or the definition and the size of its feed. */
function ownerOf({ feeds }: Keyspace, db: number, key: string): string {
  const feed = db !== databaseCount ? undefined : feeds.list.find((one) => one.key === key);
  return feed === undefined ? String(db) : JSON.stringify([feed.definition, feed.bytes]);
}

type PlaceInValue = Pick<DigestCursor, 'type' | 'page' | 'pass'>;

function digestKey(
  { key, value, deadlineMs }: HeldKey,
  owner: string,
  begun: PlaceInValue | null,
  hash: ContentHash,
): PlaceInValue | null {
  const type = typeOf(value);
  let page: ContentCursor | null = begun?.page ?? [];
  let pass = begun?.pass ?? 0;
  const facts = `${owner} ${type} ${deadlineMs}`;
  if (begun !== null && begun.type !== type) {
    // The key got another type since the last step. The next round reads its new value.
    hash.beginPage(pass, key, facts);
    return null;
  }
  for (;;) {
    // Most pages need only their first pass.
    const later =
      pass === 0 ? null : new Passes(pass, workFrom(type, pass) - hash.work, key, facts);
    if (later === null) hash.beginPage(pass, key, facts);
    else later.wantsShortPages = hash.wantsShortPages;
    const following: ContentCursor | null = visitContent(value, page, later ?? hash);
    pass += later?.addTo(hash) ?? 1;
    if (!hash.needsAnotherPass) {
      page = following;
      pass = 0;
    }
    if (page === null) return null;
    if (hash.work >= workPerStep) return { type, page, pass };
  }
}

/** Digests scripts and libraries, or users. Checkpoints keep the order of their lists. */
function digestRecords(state: DigestedState, from: DigestCursor, hash: ContentHash) {
  const scripts = from.area === scriptsArea ? definitionsOf(state) : [];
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

/** The catalog has no area of its own, because earlier releases would not know its number. */
function definitionsOf({ scripts, catalog }: DigestedState): { kind: string; source: string }[] {
  const { version = 0, indexes = [], aliases = [] } = catalog?.current ?? {};
  const parts = version === 0 ? [] : [[version, aliases], ...indexes];
  const ofCatalog = parts.map((part) => ({ kind: 'index', source: JSON.stringify(part) }));
  return [...(scripts?.list() ?? []), ...ofCatalog];
}
