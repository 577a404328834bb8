import { syntaxError } from '../table/command-error.ts';
import type { ExpiryUnit } from '../table/arguments.ts';
import { isComparison } from './comparison.ts';
import type { Comparison } from './comparison.ts';

/** The options that SET, MSETEX and GETEX share. */
export interface ExtendedOptions {
  condition: 'NX' | 'XX' | null;
  comparison: Comparison | null;
  get: boolean;
  keepTtl: boolean;
  persist: boolean;
  expiryUnit: ExpiryUnit | null;
  /** The time as the client wrote it, when `expiryUnit` is not null. */
  expiryText: string;
}

/**
 * Reads the options from argument `start` on (Redis: `parseExtendedStringArgumentsOrReply`). An
 * option may be repeated, and its last time wins. Two options that exclude each other are a syntax
 * error.
 */
export function parseExtendedOptions(
  args: readonly string[],
  start: number,
  command: 'SET' | 'MSETEX' | 'GETEX',
  mayCompare = false,
): ExtendedOptions {
  const options: ExtendedOptions = {
    condition: null,
    comparison: null,
    get: false,
    keepTtl: false,
    persist: false,
    expiryUnit: null,
    expiryText: '',
  };
  for (let i = start; i < args.length; i++) {
    const option = (args[i] as string).toUpperCase();
    if (isExpiryUnit(option)) setExpiry(options, option, args[++i]);
    else if (mayCompare && isComparison(option)) setComparison(options, option, args[++i]);
    else if (command === 'MSETEX' && option === 'GET') throw syntaxError;
    else if (command !== 'GETEX') setFlagOfSet(options, option);
    else if (option === 'PERSIST' && options.expiryUnit === null) options.persist = true;
    else throw syntaxError;
  }
  return options;
}

export function isExpiryUnit(option: string): option is ExpiryUnit {
  return option === 'EX' || option === 'PX' || option === 'EXAT' || option === 'PXAT';
}

function setExpiry(options: ExtendedOptions, unit: ExpiryUnit, text: string | undefined): void {
  const otherUnit = options.expiryUnit !== null && options.expiryUnit !== unit;
  if (options.keepTtl || options.persist || otherUnit || text === undefined) throw syntaxError;
  options.expiryUnit = unit;
  options.expiryText = text;
}

function setComparison(options: ExtendedOptions, name: string, operand: string | undefined): void {
  const isOther = options.comparison !== null && options.comparison.name !== name;
  if (options.condition !== null || isOther || operand === undefined) throw syntaxError;
  options.comparison = { name, operand };
}

function setFlagOfSet(options: ExtendedOptions, option: string): void {
  if (option === 'NX' && options.condition !== 'XX') options.condition = 'NX';
  else if (option === 'XX' && options.condition !== 'NX') options.condition = 'XX';
  else if (option === 'GET') options.get = true;
  else if (option === 'KEEPTTL' && options.expiryUnit === null) options.keepTtl = true;
  else throw syntaxError;
}
