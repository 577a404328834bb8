import type { TextLimits } from '../encoding/packing-limits.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import { bytesEndWith } from '../string/element-bytes.ts';
import type { ScoredSink } from '../string/element-sink.ts';
import { scratchWith } from '../string/packed-bytes.ts';
import type { PackedBytes } from '../string/packed-bytes.ts';
import type { Workspace } from '../string/workspace.ts';
import { elementsMax, ScoreLeaf } from './score-leaf.ts';
import type { IsBefore } from './score-order.ts';
import {
  doubleTag,
  elementBytes,
  isMemberAfter,
  memberBytesMax,
  memberEnd,
  memberStart,
  putScored,
  scoreAt,
} from './scored-element.ts';

/**
 * The maximum length of the text. Larger sets are not packed, because each change rewrites the
 * whole text.
 */
const textBytesMax = 4096;
export const textLimits: TextLimits = { elementsMax, bytesMax: textBytesMax };

/** Elements can only be found forwards, so a reply notes their offsets here first. */
const offsets = new Int32Array(elementsMax);

/**
 * Whether {@link pack} accepts these elements.
 *
 * @param share of the limits that the elements may use
 */
export function isPackable(leaf: ScoreLeaf, share = 1): boolean {
  return textBytesOf(leaf, share * elementsMax, share * textBytesMax) >= 0;
}

/** The length of the result of {@link pack}; -1 if the elements exceed a limit. */
export function textBytesOf(leaf: ScoreLeaf, countMax: number, bytesMax: number): number {
  const { members, scores, bytes } = leaf;
  if (members.length > countMax || bytes > bytesMax) return -1;
  let length = 0;
  for (let i = 0; i < members.length; i++) {
    const member = members[i] as string;
    if (member.length > memberBytesMax) return -1;
    length += elementBytes(member, scores[i] as number);
  }
  return length <= bytesMax ? length : -1;
}

/** Whether a range of bytes consists of this many elements in order. */
export function isPackedText(
  bytes: Latin1Buffer,
  from: number,
  to: number,
  count: number,
): boolean {
  const text = bytes.latin1Slice(from, to);
  const memberAt = (at: number) =>
    text.slice(memberStart(bytes, at) - from, memberEnd(bytes, at) - from);
  let at = from;
  let found = 0;
  for (let last = -1, lastScore = -Infinity; at < to; found++) {
    if (!((bytes[at + 1] as number) <= doubleTag)) return false;
    const score = scoreAt(bytes, at);
    const ascends =
      score > lastScore || (score === lastScore && (last < 0 || memberAt(at) > memberAt(last)));
    if (!ascends) return false;
    last = at;
    lastScore = score;
    at = memberEnd(bytes, at);
  }
  return at === to && found === count;
}

/** Packs a few elements into one string, which takes a tenth of the memory of separate objects. */
export function pack(members: readonly string[], scores: readonly number[]): string {
  const space = scratchWith('');
  members.forEach((member, i) => insertAt(space, space.to, member, scores[i] as number));
  return space.toText();
}

/**
 * Adds an element to `count` others, or moves a member to a new score. Returns false, and does
 * nothing, if the result cannot be packed.
 *
 * @param former the offset of the member's present element; -1 if there is none
 */
export function setElement(
  space: Workspace,
  count: number,
  former: number,
  member: string,
  score: number,
  limits: TextLimits,
): boolean {
  if (member.length > memberBytesMax) return false;
  if (former < 0 && count >= limits.elementsMax) return false;
  const freed = former < 0 ? 0 : memberEnd(space.bytes, former) - former;
  if (space.length - freed + elementBytes(member, score) > limits.bytesMax) return false;
  if (former < 0) insertAt(space, offsetFor(space, space.from, member, score), member, score);
  else moveElement(space, former, member, score);
  return true;
}

function insertAt(
  space: Workspace,
  offset: number,
  member: string,
  score: number,
  freed = 0,
): void {
  const at = space.splice(offset, offset + freed, elementBytes(member, score));
  putScored(space.bytes, at, member, score);
}

/** If the element keeps its length, only those between its two places move. */
function moveElement(space: Workspace, former: number, member: string, score: number): void {
  const end = memberEnd(space.bytes, former);
  const freed = end - former;
  const isRising = score > scoreAt(space.bytes, former);
  const at = offsetFor(space, isRising ? end : space.from, member, score);
  if (isRising) space.move(end, former, at - end);
  else space.move(at, at + freed, former - at);
  space.finger = 0;
  insertAt(space, isRising ? at - freed : at, member, score, freed);
}

/** Removes `count` elements, starting at an offset. */
export function removeElements(space: Workspace, at: number, count: number): void {
  space.splice(at, skipScored(space, count, at), 0);
}

/** The offset of the element that is `count` after the one at `from`, or else the end. */
export function skipScored(space: Workspace, count: number, from = space.from): number {
  const { bytes, to } = space;
  let at = from;
  for (let i = 0; i < count && at < to; i++) at = memberEnd(bytes, at);
  return at;
}

/** Calls back for up to `count` elements, starting at a position. */
export function unpack(
  packed: PackedBytes,
  position: number,
  count: number,
  visit: (member: string, score: number) => void,
): void {
  const space = packed.read();
  const start = skipScored(space, position);
  const text = space.bytes.latin1Slice(start, skipScored(space, count, start));
  const skipped = start - space.from;
  for (let done = 0; done < text.length;) {
    // The callback may have used other collections or the store, and so moved the bytes.
    const { bytes, from } = packed.read();
    const at = from + skipped + done;
    done += memberEnd(bytes, at) - at;
    visit(text.slice(done - (bytes[at] as number), done), scoreAt(bytes, at));
  }
}

/** See `SortedSetValue.writeRange`. */
export function writePacked(
  space: Workspace,
  position: number,
  count: number,
  isReverse: boolean,
  sink: ScoredSink,
): void {
  const { bytes, view } = space;
  const from = skipScored(space, position);
  let to = from;
  for (let i = 0; i < count; i++, to = memberEnd(bytes, to)) offsets[i] = to;
  const text = sink.takesBytes ? null : bytes.latin1Slice(from, to);
  for (let i = 0; i < count; i++) {
    const at = offsets[isReverse ? count - 1 - i : i] as number;
    const start = memberStart(bytes, at);
    const end = memberEnd(bytes, at);
    if (text === null) sink.bytes(view, start, end);
    else sink.text(text.slice(start - from, end - from));
    sink.score(scoreAt(bytes, at));
  }
}

/** The number of elements for which `isBefore` is true. */
export function countPacked(packed: PackedBytes, isBefore: IsBefore): number {
  let count = 0;
  if (isBefore.isByScore === true) {
    const { bytes, from, to } = packed.read();
    for (let at = from; at < to && isBefore(scoreAt(bytes, at), ''); count++)
      at = memberEnd(bytes, at);
  } else
    unpack(packed, 0, elementsMax, (member, score) => (count += isBefore(score, member) ? 1 : 0));
  return count;
}

/** The position of a member; undefined if it does not exist. */
export function packedRank(space: Workspace, member: string): number | undefined {
  const offset = offsetOf(space, member);
  if (offset < 0) return undefined;
  let rank = 0;
  for (let at = space.from; at < offset; at = memberEnd(space.bytes, at)) rank++;
  return rank;
}

/** The offset of a member's element; -1 if it does not exist. */
export function offsetOf(space: Workspace, member: string): number {
  const { bytes, from, to, finger } = space;
  let at = offsetBetween(bytes, from + finger, to, member);
  if (at < 0) at = offsetBetween(bytes, from, from + finger, member);
  if (at >= 0) space.finger = at - from;
  return at;
}

function offsetBetween(bytes: Latin1Buffer, from: number, to: number, member: string): number {
  const { length } = member;
  for (let at = from; at < to;) {
    const end = memberEnd(bytes, at);
    if (bytes[at] === length && bytesEndWith(bytes, end, member)) return at;
    at = end;
  }
  return -1;
}

/** The offset of the first element from `from` on that comes after this score and member. */
function offsetFor({ bytes, to }: Workspace, from: number, member: string, score: number): number {
  let at = from;
  for (; at < to; at = memberEnd(bytes, at)) {
    const other = scoreAt(bytes, at);
    if (other > score || (other === score && isMemberAfter(bytes, at, member))) break;
  }
  return at;
}

/** Unpacks all elements into a leaf. Its members may share the text's memory; see `unshared`. */
export function unpackedLeaf(packed: PackedBytes): ScoreLeaf {
  const members: string[] = [];
  const scores: number[] = [];
  unpack(packed, 0, elementsMax, (member, score) => {
    members.push(member);
    scores.push(score);
  });
  return ScoreLeaf.of(members, scores);
}
