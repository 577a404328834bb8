import { compareStreamIds, formatStreamId, nodeEntriesMax } from '@kiwi/datatypes';
import type { Int64, StreamId, StreamValue, TrimOptions } from '@kiwi/datatypes';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import { idArgument } from './id-arguments.ts';
import { policyOf, References } from './xdel.ts';
import type { ReferencePolicy } from './xdel.ts';

/** The default limit of entries that approximate trimming removes per call. */
const defaultLimit = 100 * nodeEntriesMax;

const twoStrategies = new CommandError(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const negativeMaxLength = new CommandError('ERR The MAXLEN argument must be >= 0.');
const negativeLimit = new CommandError('ERR The LIMIT argument must be >= 0.');
const limitAlone = new CommandError(
  'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy',
);
const limitWhenExact = new CommandError(
  'ERR syntax error, LIMIT cannot be used without the special ~ option',
);

/** The trimming options of XADD and XTRIM, collected argument by argument. */
export class TrimArguments {
  private maxLength: Int64 | null = null;
  private minId: StreamId | null = null;
  private isApproximate = false;
  private limit: Int64 | null = null;
  private policy: ReferencePolicy | null = null;
  private readonly knowsPolicies: boolean;

  constructor(knowsPolicies: boolean) {
    this.knowsPolicies = knowsPolicies;
  }

  get isGiven(): boolean {
    return this.maxLength !== null || this.minId !== null;
  }

  /**
   * Reads the option at a position. Returns the position after it, or the same position when it is
   * no trimming option.
   */
  read(args: readonly string[], at: number): number {
    const word = (args[at] as string).toLowerCase();
    if (this.knowsPolicies && this.policy === null) {
      this.policy = policyOf(word);
      if (this.policy !== null) return at + 1;
    }
    if (at + 1 >= args.length) return at;
    switch (word) {
      case 'maxlen': {
        const value = this.strategyAt(args, at);
        const maxLength = integerArgument(args[value] as string);
        if (maxLength < 0) throw negativeMaxLength;
        this.maxLength = maxLength;
        return value + 1;
      }
      case 'minid': {
        const value = this.strategyAt(args, at);
        this.minId = idArgument(args[value] as string);
        return value + 1;
      }
      case 'limit':
        this.limit = integerArgument(args[at + 1] as string);
        if (this.limit < 0) throw negativeLimit;
        return at + 2;
      default:
        return at;
    }
  }

  /**
   * Throws for a LIMIT without approximate trimming. Throws `missing` when there is no strategy.
   */
  check(missing?: CommandError): void {
    const { limit, isGiven } = this;
    if (limit !== null && limit !== 0 && !isGiven) throw limitAlone;
    if (!isGiven && missing !== undefined) throw missing;
    if (limit !== null && !this.isApproximate) throw limitWhenExact;
  }

  /** The filter for {@link trim}. Undefined if trimming does not concern the groups. */
  referencesOf(stream: StreamValue): References | undefined {
    const { policy, isGiven } = this;
    const isPlain = policy === null || policy === 'keepref' || !isGiven;
    return isPlain ? undefined : new References(stream, policy);
  }

  /** Trims the stream and returns the number of removed entries. */
  trim(stream: StreamValue, filter: References | undefined): number {
    const limit = this.limit ?? (this.isApproximate ? defaultLimit : 0);
    const options: TrimOptions = {
      isApproximate: this.isApproximate,
      limit: Number(limit),
      filter,
    };
    if (this.minId !== null) return stream.trimBefore(this.minId, options);
    return this.maxLength === null ? 0 : stream.trimToLength(Number(this.maxLength), options);
  }

  /** The position of the strategy's value, after an optional `~` or `=`. */
  private strategyAt(args: readonly string[], at: number): number {
    if (this.isGiven) throw twoStrategies;
    const sign = args[at + 1];
    const hasSign = at + 2 < args.length && (sign === '~' || sign === '=');
    this.isApproximate = hasSign && sign === '~';
    return hasSign ? at + 2 : at + 1;
  }
}

/** What trimming with DELREF or ACKED did, as commands of Redis 7.0. */
export function trimEffects(
  key: string,
  stream: StreamValue,
  references: References,
): (readonly string[])[] {
  const { length, firstId, lastId, maxDeletedId } = stream;
  const { taken } = references;
  const effects = references.effects(key);
  const inner = length === 0 ? [] : taken.filter((id) => compareStreamIds(id, firstId) > 0);
  if (inner.length < taken.length) {
    effects.push(['XTRIM', key, 'MAXLEN', '=', String(length + inner.length)]);
  }
  if (inner.length === 0) return effects;
  // Unlike trimming, XDEL raises the highest deleted id. XSETID sets it back, except to 0-0.
  effects.push(['XDEL', key, ...inner.map(formatStreamId)]);
  effects.push([
    'XSETID',
    key,
    formatStreamId(lastId),
    'MAXDELETEDID',
    formatStreamId(maxDeletedId),
  ]);
  return effects;
}
