import { parseInt64 } from '@kiwi/datatypes';
import { newestRevision, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { KeySpec } from '../table/command-info.ts';

/** The arguments that XREAD and XREADGROUP have in common. */
export interface ReadArguments {
  /** Maximum number of entries per stream; Infinity means all. */
  readonly count: number;
  /** The limits for all streams together; see `ReadLimit`. */
  readonly maxCount: number;
  readonly maxBytes: number;
  readonly group: { readonly name: string; readonly consumer: string } | null;
  readonly noAck: boolean;
  /** The idle time from which pending entries are claimed. Null: none are. */
  readonly claimAfterMs: number | null;
  /** Maximum waiting time in milliseconds; 0 means forever. Null: do not wait. */
  readonly blockMs: number | null;
  /** The keys, each with its id as the client wrote it. */
  readonly keys: readonly string[];
  readonly ids: readonly string[];
}

const onlyForGroups = (option: string) =>
  new CommandError(
    `ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
  );
const groupInXread = onlyForGroups('GROUP');
const noAckInXread = onlyForGroups('NOACK');
const claimInXread = onlyForGroups('CLAIM');
const idleNotAnInteger = new CommandError('ERR min-idle-time is not an integer or out of range');
const idleNegative = new CommandError('ERR min-idle-time must be a positive integer');
const maxCountBelowCount = new CommandError('ERR MAXCOUNT must be greater than or equal to COUNT');
const groupMissing = new CommandError('ERR Missing GROUP option for XREADGROUP');
const unbalanced = (command: string, choices: string) =>
  new CommandError(
    `ERR Unbalanced '${command}' list of streams: for each stream key ${choices} must be specified.`,
  );
const formerUnbalancedRead = unbalanced('xread', "an ID or '$'");
const unbalancedRead = unbalanced('xread', "an ID, '+', or '$'");
const unbalancedGroupRead = unbalanced('xreadgroup', "an ID or '>'");
const timeoutNotAnInteger = new CommandError('ERR timeout is not an integer or out of range');
const timeoutNegative = new CommandError('ERR timeout is negative');

/** Keys and ids follow the word STREAMS. The keys are the first half of these arguments. */
export function streamKeys(startFrom: number): readonly KeySpec[] {
  return [
    {
      type: 'keyword',
      keyword: 'STREAMS',
      startFrom,
      options: { from: 1, values: { GROUP: 2 } },
      last: -1,
      step: 1,
      limit: 2,
      flags: ['RO', 'access'],
    },
  ];
}

/** Reads the arguments of XREAD or XREADGROUP. */
export function readArguments(
  args: readonly string[],
  command: 'xread' | 'xreadgroup',
  rules: Revision = newestRevision,
): ReadArguments {
  const knowsClaim = rules >= revision.second;
  const isGroupRead = command === 'xreadgroup';
  const limits = { maxcount: Infinity, maxsize: Infinity };
  let count = Infinity;
  let group: ReadArguments['group'] = null;
  let noAck = false;
  let claimAfterMs: number | null = null;
  let blockMs: number | null = null;
  for (let i = 1; i < args.length; i++) {
    const more = args.length - i - 1;
    const option = (args[i] as string).toLowerCase();
    if (option === 'block' && more >= 1) {
      blockMs = blockArgument(args[++i] as string);
    } else if (option === 'count' && more >= 1) {
      const value = Number(integerArgument(args[++i] as string));
      count = value <= 0 ? Infinity : value;
    } else if (option === 'streams' && more >= 1) {
      if (more % 2 === 1 && isGroupRead) throw unbalancedGroupRead;
      if (more % 2 === 1) throw rules >= revision.fourth ? unbalancedRead : formerUnbalancedRead;
      if (isGroupRead && group === null) throw groupMissing;
      if (count !== Infinity && limits.maxcount < count) throw maxCountBelowCount;
      const keys = args.slice(i + 1, i + 1 + more / 2);
      return {
        count: Math.min(count, limits.maxcount),
        maxCount: limits.maxcount,
        maxBytes: limits.maxsize,
        group,
        noAck,
        claimAfterMs,
        blockMs,
        keys,
        ids: args.slice(i + 1 + more / 2),
      };
    } else if (option === 'group' && more >= 2) {
      if (!isGroupRead) throw groupInXread;
      group = { name: args[i + 1] as string, consumer: args[i + 2] as string };
      i += 2;
    } else if (option === 'noack') {
      if (!isGroupRead) throw noAckInXread;
      noAck = true;
    } else if (option === 'claim' && more >= 1 && knowsClaim) {
      if (!isGroupRead) throw claimInXread;
      claimAfterMs = Number(integerArgument(args[++i] as string, idleNotAnInteger));
      if (claimAfterMs < 0) throw idleNegative;
    } else if (isLimit(option) && more >= 1 && rules >= revision.seventh) {
      limits[option] = limitArgument(option, args[++i] as string, rules);
    } else throw syntaxError;
  }
  throw syntaxError;
}

const isLimit = (option: string) => option === 'maxcount' || option === 'maxsize';

function limitArgument(option: string, text: string, rules: Revision): number {
  const value = rules >= revision.eighth ? integerArgument(text) : (parseInt64(text) ?? 0);
  if (value > 0) return Number(value);
  throw new CommandError(`ERR ${option.toUpperCase()} must be a positive integer`);
}

function blockArgument(text: string): number {
  const timeoutMs = integerArgument(text, timeoutNotAnInteger);
  if (timeoutMs < 0) throw timeoutNegative;
  return Number(timeoutMs);
}

/** Whether a call of XREADGROUP has the option CLAIM. */
function namesClaim(args: readonly string[]): boolean {
  return namesOption(args, (word) => word === 'claim');
}

/** The revision that brings the options of a call. */
export function revisionOfRead(args: readonly string[]): Revision {
  if (namesOption(args, isLimit)) return revision.seventh;
  return namesClaim(args) ? revision.second : revision.first;
}

function namesOption(args: readonly string[], isWanted: (word: string) => boolean): boolean {
  for (let i = 1; i < args.length; i++) {
    const word = (args[i] as string).toLowerCase();
    if (isWanted(word)) return true;
    if (word === 'streams') return false;
    if (word === 'group') i += 2;
  }
  return false;
}

/** Whether a call may wait. */
export function namesBlock(args: readonly string[]): boolean {
  return namesOption(args, (word) => word === 'block');
}

/**
 * Replaces the ids in a call, for a command that waits. An id such as `$` would have another
 * meaning later.
 */
export function withIds(args: readonly string[], ids: readonly string[]): readonly string[] {
  return [...args.slice(0, -ids.length), ...ids];
}
