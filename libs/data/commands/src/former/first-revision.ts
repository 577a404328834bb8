import { revision } from '@kiwi/keyspace';
import { perElement, perWanted } from '../limits/work.ts';
import type { DataCommand } from '../table/command.ts';
import { bytesPerElement } from '../table/value-types.ts';
import { expectingFieldsLast } from './field-options.ts';
import { free, rulesUpTo, withArguments, workOf } from './former-rule.ts';

type IsOption = (at: number, args: readonly string[]) => boolean;

/** Replaces an option with a word that is none, so that its error comes in the right turn. */
const without = ({ handler }: DataCommand, option: RegExp, isOption: IsOption) =>
  withArguments(handler, (args) =>
    args.map((word, at) => (option.test(word) && isOption(at, args) ? '?' : word)),
  );

const withoutCount = (numkeys: number) => (later: DataCommand) => ({
  handler: without(later, /^count$/i, (at, args) => at > numkeys + Number(args[numkeys])),
});

/** A member may have any name, even FROMMEMBER. */
const withoutPolygon = (later: DataCommand, first: number) =>
  without(later, /^bypolygon$/i, (at, args) => {
    let start = at;
    while (start > first && /^frommember$/i.test(args[start - 1] as string)) start--;
    return at >= first && (at - start) % 2 === 0;
  });

/** In the first revision, scripts pay for less of their work, and some options are unknown. */
export const inFirstRevision = rulesUpTo(revision.first, {
  // A start without an end fails like too many arguments.
  bitcount: ({ handler }) => ({
    handler: withArguments(handler, (args) => (args.length === 3 ? [...args, '', '', ''] : args)),
  }),
  'bitfield setbit setrange': (later) => ({
    work: (...call) => (2 * workOf(later)(...call)) / bytesPerElement,
  }),
  bitop: (later) => ({
    handler: without(later, /^(?:diff1?|andor|one)$/i, (at) => at === 1),
    work: perElement(4),
  }),
  copy: () => ({ work: perElement(20) }),
  geosearch: (later) => ({ handler: withoutPolygon(later, 2), work: perElement(20) }),
  geosearchstore: (later) => ({ handler: withoutPolygon(later, 3), work: perElement(40) }),
  'hexpire hexpireat hgetex hpexpire hpexpireat hsetex': (later) => ({
    handler: expectingFieldsLast(later),
  }),
  'hscan scan sscan': () => ({ work: perWanted }),
  'sdiffstore sunionstore': () => ({ work: perElement(30) }),
  'delex set xackdel xadd xdelex xinfo|stream xreadgroup xtrim zrangestore': () => ({ work: free }),
  'zinter zunion': withoutCount(1),
  'zinterstore zunionstore': withoutCount(2),
  zscan: (later) => ({
    handler: without(later, /^noscores$/i, (at) => at >= 3 && at % 2 === 1),
    work: perWanted,
  }),
});
