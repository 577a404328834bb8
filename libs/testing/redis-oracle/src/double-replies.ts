import { formatDouble } from '@kiwi/datatypes';
import type { Reply } from '@kiwi/resp-protocol/testing';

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
