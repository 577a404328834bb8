import { formatDouble } from '@kiwi/datatypes';
import { followedRelease, isAmong } from '@kiwi/redis-recording';
import { ReplyDecoder } from '@kiwi/resp-protocol/testing';
import type { Reply } from '@kiwi/resp-protocol/testing';
import { intendedDifferences, isOnlyValkeys } from './differences.ts';
import type { ComparisonRule } from './differences.ts';
import { timedReply } from './stream-times.ts';

/**
 * How to compare replies to this command with those of a release. Undefined means byte for byte.
 */
export function ruleFor(args: readonly string[], release: string): ComparisonRule | undefined {
  const rule = intendedDifferences[(args[0] ?? '').toLowerCase()];
  return rule !== undefined && isAmong(release, rule.releases ?? {}) ? rule : undefined;
}

/** Whether a reply matches that of this release of Redis. Both are raw bytes. */
export function sameReply(
  args: readonly string[],
  expected: string,
  actual: string,
  release: string = followedRelease,
): boolean {
  if (expected === actual) return true;
  if (isOnlyValkeys(args) && expected === '-ERR syntax error\r\n') return true;
  const rule = ruleFor(args, release);
  if (rule === undefined) return false;
  const a = decodeReply(expected);
  const b = decodeReply(actual);
  switch (rule.rule) {
    case 'unordered':
      return sameElements(itemsOf(a), itemsOf(b)) && a.type === b.type;
    case 'unordered pairs':
      return sameElements(pairsOf(a), pairsOf(b)) && a.type === b.type;
    case 'shape':
      return JSON.stringify(shapeOf(a)) === JSON.stringify(shapeOf(b));
    case 'doubles':
      return sameDoubles(a, b);
    case 'cached count':
      return sameWithoutCount(a, b);
    case 'near':
      return near(a, b, rule.tolerance);
    case 'stream times':
      return nearTimes(a, b, rule.tolerance);
    case 'scan':
      return false;
  }
}

/** Decodes bytes that hold exactly one reply. */
export function decodeReply(bytes: string): Reply {
  const decoder = new ReplyDecoder();
  decoder.feed(Buffer.from(bytes, 'latin1'));
  const reply = decoder.next();
  if (reply === null) throw new Error(`not a whole reply: ${JSON.stringify(bytes)}`);
  return reply;
}

/** Whether two arrays hold the same elements equally often, in any order. */
export function sameElements(a: readonly unknown[], b: readonly unknown[]): boolean {
  const texts = (items: readonly unknown[]) => items.map(asText).sort();
  return JSON.stringify(texts(a)) === JSON.stringify(texts(b));
}

/** The elements grouped in pairs. */
export function pairsOf(reply: Reply): readonly unknown[] {
  if (reply.type === 'map') return reply.entries;
  const items = itemsOf(reply);
  return Array.from({ length: items.length / 2 }, (_, i) => items.slice(2 * i, 2 * i + 2));
}

/** The elements of an aggregate. Any other reply counts as its own only element. */
export function itemsOf(reply: Reply): readonly Reply[] {
  return 'items' in reply ? reply.items : [reply];
}

/**
 * The position of the cached count in a HyperLogLog. Its last byte says whether the count is valid.
 */
const cachedCount = { first: 8, last: 15 };
const noCount = 0x80;

function sameWithoutCount(a: Reply, b: Reply): boolean {
  if (a.type !== 'bulk' || b.type !== 'bulk' || !b.value.startsWith('HYLL')) return false;
  const { first, last } = cachedCount;
  const around = (text: string) => [text.slice(0, first), text.slice(last + 1)].join();
  return b.value.charCodeAt(last) >= noCount && around(a.value) === around(b.value);
}

function near(a: Reply, b: Reply, tolerance: number): boolean {
  if (a.type === 'array' && b.type === 'array' && a.items.length === b.items.length) {
    return a.items.every((item, i) => near(item, b.items[i] as Reply, tolerance));
  }
  if (a.type !== 'integer' || b.type !== 'integer') return false;
  if (a.value < 0 || b.value < 0) return a.value === b.value;
  return Math.abs(Number(a.value) - Number(b.value)) <= tolerance;
}

function nearTimes(a: Reply, b: Reply, tolerance: number): boolean {
  const one = timedReply(a, b);
  const other = timedReply(b);
  if (asText(one.rest) !== asText(other.rest)) return false;
  return one.times.every((time, i) => Math.abs(time - (other.times[i] ?? NaN)) <= tolerance);
}

/** The reply without its strings. Errors keep their text. */
function shapeOf(reply: Reply): unknown {
  if (reply.type === 'bulk' || reply.type === 'double') return reply.type;
  if ('items' in reply) return [reply.type, reply.items.map(shapeOf)];
  return asText(reply);
}

function asText(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === 'bigint' ? part.toString() : part,
  );
}

/** What C's `%.17g` prints for a double that is not a small integer. */
const printedBy17Digits = /^-?\d(?:\d*\.?\d*)(?:e[+-]\d{2,3})?$/;

/**
 * Whether two replies are the same when one may print doubles with 17 digits and the other in the
 * shortest form that reads back.
 */
export function sameDoubles(expected: Reply, actual: Reply): boolean {
  if ('items' in expected) {
    return (
      'items' in actual &&
      expected.type === actual.type &&
      expected.items.length === actual.items.length &&
      expected.items.every((item, i) => sameDoubles(item, actual.items[i] as Reply))
    );
  }
  if (expected.type === 'bulk' && actual.type === 'bulk') {
    return sameText(expected.value, actual.value);
  }
  if (expected.type === 'double' && actual.type === 'double') {
    return sameText(expected.text, actual.text);
  }
  return JSON.stringify(jsonOf(expected)) === JSON.stringify(jsonOf(actual));
}

function sameText(expected: string, actual: string): boolean {
  return expected === actual || isShorter(expected, actual) || isShorter(actual, expected);
}

function isShorter(long: string, short: string): boolean {
  return printedBy17Digits.test(long) && formatDouble(Number(long)) === short;
}

function jsonOf(reply: Reply): unknown {
  return reply.type === 'integer' ? { ...reply, value: String(reply.value) } : reply;
}

/** Redis does not always find the shortest digits that read back as the same double. */
export function withShortestDigits(text: string): string {
  const digitsOf = (one: string) => one.replace(/e.*|\D/g, '').replace(/^0+|0+$/g, '');
  const value = Number(text);
  const isLonger = Number.isFinite(value) && digitsOf(text) !== digitsOf(value.toExponential());
  return isLonger ? formatDouble(value) : text;
}
