import { cursorEnd, cursorOf } from '@kiwi/datatypes';

/**
 * Each table has four sections in the store of records:
 *
 * | Section | Place | Key | Value |
 * | --- | --- | --- | --- |
 * | keys | slot and hash | the key | see `key-record.ts` |
 * | first deadlines | the first deadline | whether it is a field's, and the key | nothing |
 * | parts | id and number | usually nothing | one part of a large value |
 * | elements | id, area and number | a name, or nothing | see `large/element-records.ts` |
 */
export interface SectionNames {
  readonly keys: string;
  readonly firstDeadlines: string;
  readonly parts: string;
  readonly elements: string;
}

export function sectionsOf(tableId: number): SectionNames {
  return {
    keys: `k${tableId}`,
    firstDeadlines: `a${tableId}`,
    parts: `p${tableId}`,
    elements: `e${tableId}`,
  };
}

/** The place of a slot's first possible key. */
export function slotPlace(slotIndex: number): number {
  return slotIndex * cursorEnd;
}

export function keyPlace(slotIndex: number, key: string): number {
  return slotPlace(slotIndex) + cursorOf(key);
}

/** Among equal first deadlines, these keys sort in the order of expiry: keys before fields. */
export function deadlineKey(key: string, firstDeadlineMs: number, deadlineMs: number): string {
  return (firstDeadlineMs === deadlineMs ? '\0' : '\x01') + key;
}

export function keyOfDeadline(name: string): string {
  return name.slice(1);
}

/** Ids and numbers below these give each part a place of its own. Together they have 53 bits. */
const placedIds = 2 ** 29;
const placedParts = 2 ** 24;

export function partPlace(id: number, number: number): number {
  return (id % placedIds) * placedParts + (number % placedParts);
}

export function partKey(id: number, number: number): string {
  return id < placedIds && number < placedParts ? '' : `${id}.${number}`;
}
