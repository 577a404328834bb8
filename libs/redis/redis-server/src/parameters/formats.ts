import { parseMemoryValue } from '@kiwi/commands';
import { lookUp } from '@kiwi/datatypes';

/** How CONFIG shows and reads one kind of value. */
export interface Format<Value> {
  show(value: Value): string;
  /** Returns the value, or the error text of Redis. */
  parse(text: string, present: Value): { readonly value: Value } | string;
}

const largest = Number.MAX_SAFE_INTEGER;

export function textOf(form?: { pattern: RegExp; text: string }): Format<string> {
  return {
    show: String,
    parse: (value) =>
      form?.pattern.test(value) === false ? `argument must be ${form.text}` : { value },
  };
}

export const yesOrNo: Format<boolean> = {
  show: (value) => (value ? 'yes' : 'no'),
  parse: (text) =>
    /^(?:yes|no)$/i.test(text)
      ? { value: text.toLowerCase() === 'yes' }
      : "argument must be 'yes' or 'no'",
};

export function oneOf<Word extends string>(words: readonly Word[]): Format<Word> {
  return {
    show: String,
    parse(text) {
      const value = words.find((one) => one === text.toLowerCase());
      if (value !== undefined) return { value };
      return `argument(s) must be one of the following: ${words.join(', ')}`;
    },
  };
}

export function integer(min: number, max = largest): Format<number> {
  return {
    show: String,
    parse(text) {
      if (!/^-?\d{1,15}$/.test(text)) return "argument couldn't be parsed into an integer";
      const value = Number(text);
      if (value >= min && value <= max) return { value };
      return outOfRange(min, max === largest ? '9223372036854775807' : max);
    },
  };
}

/** A number with an optional memory unit. */
export function bytes(min: number, max = largest): Format<number> {
  return {
    show: String,
    parse(text) {
      const value = parseMemoryValue(text);
      if (value === null) return 'argument must be a memory value';
      return value >= min && value <= max ? { value } : outOfRange(min, max);
    },
  };
}

/** A memory value, or a percentage of another limit. */
export const bytesOrPercent: Format<{ readonly amount: number; readonly isPercent: boolean }> = {
  show: ({ amount, isPercent }) => (isPercent && amount > 0 ? `${amount}%` : String(amount)),
  parse(text) {
    const isPercent = /^(?:0|[1-9]\d{0,14})%$/.test(text);
    const amount = isPercent ? Number(text.slice(0, -1)) : parseMemoryValue(text);
    if (amount === null) return 'argument must be a memory or percent value';
    if (isPercent && amount > 100) return 'percentage argument must be less or equal to 100';
    return { value: { amount, isPercent } };
  },
};

function outOfRange(min: number, max: number | string): string {
  return `argument must be between ${min} and ${max} inclusive`;
}

/** Null stands for the word `unlimited`. */
export function orUnlimited(format: Format<number>): Format<number | null> {
  return {
    show: (value) => (value === null ? 'unlimited' : format.show(value)),
    parse: (text) => (text.toLowerCase() === 'unlimited' ? { value: null } : format.parse(text, 0)),
  };
}

export const percentiles: Format<readonly number[]> = {
  show: (value) => value.join(' '),
  parse(text) {
    const value = text.trim() === '' ? [] : text.trim().split(/\s+/).map(Number);
    if (value.every((one) => one >= 0 && one <= 100)) return { value };
    return 'latency-tracking-info-percentiles parameters should sit between [0.0,100.0]';
  },
};

/** The meaning of `A`. Nothing has the class `a`, because Kiwi has no arrays. */
const allClasses = 'g$lshzxetda';
/** These select the kinds of channels. The last four name the fields of a hash. */
export const channelLetters = 'KESTIV';
const letters = `${allClasses}mnoc${channelLetters}`;

/** The letters of `notify-keyspace-events`. In the value, `A` is expanded. */
export const eventClasses: Format<string> = {
  show,
  parse(text) {
    const chosen = new Set(text.split('A').join(allClasses));
    if ([...chosen].every((one) => letters.includes(one))) return { value: [...chosen].join('') };
    return "Invalid event class character. Use 'Ag$lshzxeKEtmdnocaSTIV'.";
  },
};

/** The letters in Redis's order. Like Redis, it omits `n`, `o` and `c` next to `A`. */
function show(chosen: string): string {
  const isAll = [...allClasses].every((letter) => chosen.includes(letter));
  const order = `${isAll ? '' : `${allClasses}noc`}KEmSTIV`;
  const shown = [...order].filter((letter) => chosen.includes(letter)).join('');
  return isAll ? `A${shown}` : shown;
}

/**
 * How much unread output a client of a class may have (Redis's `client-output-buffer-limit`). 0
 * means unlimited.
 */
export interface OutputLimit {
  /** The connection is closed when it exceeds this size. */
  readonly hardBytes: number;
  /** The connection is also closed when it exceeds this size for `softS` seconds. */
  readonly softBytes: number;
  readonly softS: number;
}

/** Limits by class, in Redis's order. */
export interface OutputLimits {
  readonly normal: OutputLimit;
  /** Redis replicas that follow this node. What waits for them in the backlog counts too. */
  readonly slave: OutputLimit;
  /**
   * Subscribers and monitors. They receive output without requesting it, so it cannot be held back.
   */
  readonly pubsub: OutputLimit;
}

const mebibyte = 1024 * 1024;

/**
 * These are Redis's defaults. In addition, commands of a normal client wait until it has read
 * earlier replies.
 */
export const defaultOutputLimits: OutputLimits = {
  normal: { hardBytes: 0, softBytes: 0, softS: 0 },
  slave: { hardBytes: 256 * mebibyte, softBytes: 64 * mebibyte, softS: 60 },
  pubsub: { hardBytes: 32 * mebibyte, softBytes: 8 * mebibyte, softS: 60 },
};

const classes: Readonly<Record<string, keyof OutputLimits>> = {
  normal: 'normal',
  slave: 'slave',
  replica: 'slave',
  pubsub: 'pubsub',
};

/**
 * `client-output-buffer-limit`: class, hard limit and soft limit in bytes, and seconds. CONFIG SET
 * may name only some classes.
 */
export const outputBufferLimit: Format<OutputLimits> = {
  show: (limits) =>
    Object.entries(limits)
      .map(
        ([name, { hardBytes, softBytes, softS }]) => `${name} ${hardBytes} ${softBytes} ${softS}`,
      )
      .join(' '),
  parse,
};

function parse(value: string, present: OutputLimits): { value: OutputLimits } | string {
  const words = value.split(' ').filter((word) => word !== '');
  if (words.length % 4 !== 0) return 'Wrong number of arguments in buffer limit configuration.';
  const changed: Partial<Record<keyof OutputLimits, OutputLimit>> = {};
  for (let i = 0; i < words.length; i += 4) {
    const name = lookUp(classes, (words[i] as string).toLowerCase());
    if (name === undefined) return 'Invalid client class specified in buffer limit configuration.';
    const hardBytes = parseMemoryValue(words[i + 1] as string);
    const softBytes = parseMemoryValue(words[i + 2] as string);
    const seconds = words[i + 3] as string;
    if (hardBytes === null || softBytes === null || !/^\d{1,10}$/.test(seconds)) {
      return 'Error in hard, soft or soft_seconds setting in buffer limit configuration.';
    }
    changed[name] = { hardBytes, softBytes, softS: Number(seconds) };
  }
  return { value: { ...present, ...changed } };
}
