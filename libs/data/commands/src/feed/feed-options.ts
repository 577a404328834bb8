import { feedEvents } from '@kiwi/keyspace';
import type { FeedDefinition, FeedEvent } from '@kiwi/keyspace';
import { quoted } from '../limits/size-budget.ts';
import { parseMemoryValue } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';

const kibibyte = 1024;
const prefixBytesMax = kibibyte;
const secondsPerDay = 86_400;
const defaults = {
  prefix: '',
  events: feedEvents,
  valueBytesMax: 4 * kibibyte,
  bytesMax: 64 * kibibyte ** 2,
  ageMaxSeconds: secondsPerDay,
  ttlSeconds: 0,
};

/** Reads the arguments of FEED CREATE. */
export function feedDefinitionOf(args: readonly string[], db: number): FeedDefinition {
  const name = args[2] as string;
  if (!/^[\w.-]{1,64}$/.test(name)) {
    throw new CommandError("ERR The name of a feed has 1 to 64 letters, digits, '_', '-' or '.'");
  }
  return withOptions({ name, db, ...defaults }, args);
}

/** Reads the arguments of FEED ALTER. Readers and their permissions rely on the filter. */
export function alteredDefinition(former: FeedDefinition, args: readonly string[]): FeedDefinition {
  const altered = withOptions(former, args);
  if (altered.prefix === former.prefix && altered.events.join() === former.events.join())
    return altered;
  throw new CommandError('ERR PREFIX and EVENTS of a feed cannot change. Create another feed');
}

function withOptions(base: FeedDefinition, args: readonly string[]): FeedDefinition {
  const { name, db } = base;
  let { prefix, events, valueBytesMax, bytesMax, ageMaxSeconds, ttlSeconds } = base;
  for (let i = 3; i < args.length; i++) {
    const option = (args[i] as string).toUpperCase();
    const value = args[++i];
    if (value === undefined) throw unknownOption(option);
    if (option === 'PREFIX') prefix = value;
    else if (option === 'VALUES') valueBytesMax = bytesOf(option, value, '0', '64kb');
    else if (option === 'MAXBYTES') bytesMax = bytesOf(option, value, '1', '64gb');
    else if (option === 'MAXAGE') ageMaxSeconds = secondsOf(option, value);
    else if (option === 'TTL') ttlSeconds = secondsOf(option, value);
    else if (option === 'EVENTS') {
      const words = value.split(',');
      while (eventOf(args[i + 1] ?? '') !== undefined) words.push(args[++i] as string);
      events = eventsOf(words);
    } else throw unknownOption(option);
  }
  if (prefix.length > prefixBytesMax) {
    throw new CommandError(`ERR PREFIX may have up to ${prefixBytesMax} bytes`);
  }
  return { name, db, prefix, events, valueBytesMax, bytesMax, ageMaxSeconds, ttlSeconds };
}

function unknownOption(option: string): CommandError {
  return new CommandError(
    `ERR syntax error at ${quoted(option)}. The options are PREFIX, EVENTS, VALUES, MAXBYTES, MAXAGE and TTL, each with a value`,
  );
}

function bytesOf(option: string, text: string, min: string, max: string): number {
  const [bytes = null, low, high] = [text, min, max].map(parseMemoryValue);
  if (bytes !== null && bytes >= (low as number) && bytes <= (high as number)) return bytes;
  throw new CommandError(`ERR ${option} must be a size from ${min} to ${max}`);
}

function secondsOf(option: string, text: string): number {
  if (/^\d{1,10}$/.test(text)) return Number(text);
  throw new CommandError(`ERR ${option} must be a number of seconds, or 0 for no limit`);
}

function eventOf(word: string): FeedEvent | undefined {
  return feedEvents.find((event) => event === word.toLowerCase());
}

function eventsOf(words: readonly string[]): FeedEvent[] {
  const named = words.map(eventOf);
  if (named.includes(undefined)) {
    throw new CommandError(`ERR EVENTS must be some of ${feedEvents.join(', ')}`);
  }
  return feedEvents.filter((event) => named.includes(event));
}
