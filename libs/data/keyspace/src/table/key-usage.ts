import { packedUsageBytes } from '@kiwi/datatypes';
import {
  firstDeadlineBytes,
  entryHeaderBytes,
  formerInlineTextMax,
  keyCapacityFor,
  numberBytes,
  referenceBytes,
} from '../entries/entry.ts';
import { revision } from '../revision.ts';
import type { Revision } from '../revision.ts';
import type { ReadonlyValue } from '../value.ts';
import { bucketBytes, expiryIndexBytes, heapKeyBytes, nominalValueBytes } from './table-memory.ts';

/** The figures of the first revisions: the share of unused room, and a deadline with its key. */
const formerFreeShare = 1 / 6;
const formerDeadlineBytes = 68;
/** What the third revision leaves out for a member of a large sorted set, and for a deadline. */
const furtherMemberBytes = 14;
const furtherFieldDeadlineBytes = 64;
const packedMembersMax = 128;

/**
 * The estimated memory of a key with its value, in bytes. Scripts can act on it, so each revision
 * keeps its formula. From the second on, it does not depend on how this node holds the value.
 */
export function keyUsage(
  rules: Revision,
  key: string,
  value: ReadonlyValue,
  hasDeadline: boolean,
): number {
  if (rules < revision.third) {
    const bytes = formerUsage(key, value, hasDeadline);
    return rules < revision.second ? bytes : Math.round(bytes - historyBytes(value));
  }
  const deadline = hasDeadline ? firstDeadlineBytes + expiryIndexBytes : 0;
  const valueBytes = valueUsage(value) + (rules < revision.fifth ? 0 : furtherUsage(value));
  return Math.round(entryHeaderBytes + bucketBytes + deadline + key.length + valueBytes);
}

function furtherUsage(value: ReadonlyValue): number {
  if (typeof value !== 'object') return 0;
  if (value.type === 'hash') return value.expiring * furtherFieldDeadlineBytes;
  return value.type === 'zset' && value.size > packedMembersMax
    ? value.size * furtherMemberBytes
    : 0;
}

function valueUsage(value: ReadonlyValue): number {
  if (typeof value === 'object') return packedUsageBytes(value);
  return typeof value === 'number' ? numberBytes : value.length;
}

function formerUsage(key: string, value: ReadonlyValue, hasDeadline: boolean): number {
  let capacity = typeof value === 'number' ? numberBytes : referenceBytes;
  let onHeap = heapKeyBytes(key);
  if (typeof value === 'string' && value.length <= formerInlineTextMax) capacity = value.length;
  else if (typeof value !== 'number') onHeap += nominalValueBytes(value);
  const entry =
    (entryHeaderBytes + keyCapacityFor(key) + capacity) * (1 + formerFreeShare) + bucketBytes;
  return Math.round(entry + onHeap + (hasDeadline ? formerDeadlineBytes : 0));
}

/**
 * The share of a value's memory that depends on how this node holds it. Streams and long strings
 * have none, because checkpoints keep their parts as they are.
 */
function historyBytes(value: ReadonlyValue): number {
  const hasForms = typeof value === 'object' && 'usageBytes' in value;
  return hasForms ? value.memoryBytes - value.usageBytes : 0;
}
