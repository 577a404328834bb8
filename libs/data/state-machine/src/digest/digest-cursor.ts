import { databaseCount, slotCount } from '@kiwi/keyspace';
import type { ContentCursor } from '@kiwi/keyspace';

/**
 * Raise it with every change to what a digest of existing data covers, or to how it is computed.
 * Members compare only digests of one version.
 */
export const digestVersion = 1;

/** The state is digested in areas: the slots, then the scripts, then the users. */
export const scriptsArea = slotCount;
export const usersArea = slotCount + 1;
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

/** Whether something that a peer has sent is a cursor. */
export function isDigestCursor(value: unknown): value is DigestCursor {
  const { area, db, place, done, type, page, pass } = (value ?? {}) as Record<string, unknown>;
  return (
    isBelow(area, areaCount + 1) &&
    isBelow(db, databaseCount) &&
    [place, done, pass].every((one) => isBelow(one, 2 ** 32)) &&
    typeof type === 'string' &&
    Array.isArray(page) &&
    page.every((one) => typeof one === 'string' && /^\d{1,20}$/.test(one))
  );
}

function isBelow(value: unknown, end: number): boolean {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < end;
}
