/** The JSON that one type of a `.proto` file allows. */
export interface Shape<T> {
  /** The type in protobuf's words, with which a spec compares the `.proto` file. */
  readonly type: string;
  /** @throws Error that names the place, such as `map.machines[0].port` */
  check(value: unknown, place: string): asserts value is T;
}

function shape<T>(type: string, wanted: string, fits: (value: unknown) => value is T): Shape<T> {
  return {
    type,
    check(value, place) {
      if (!fits(value)) throw new Error(`${place} must be ${wanted}`);
    },
  };
}

function wholeNumber(type: string, max: number): Shape<number> {
  const fits = (value: unknown): value is number =>
    typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max;
  return shape(type, `a whole number from 0 to ${max}`, fits);
}

export const integer = wholeNumber('uint64', Number.MAX_SAFE_INTEGER);
export const port = wholeNumber('uint32', 65_535);
export const text = shape('string', 'a string', (value) => typeof value === 'string');
export const flag = shape('bool', 'true or false', (value) => typeof value === 'boolean');
/** Nobody reads an empty message, so a later release may fill it. */
export const empty: Shape<unknown> = { type: 'Empty', check: () => undefined };

/** Any JSON. The part that reads it checks it. */
export const anyValue: Shape<unknown> = { type: 'Value', check: () => undefined };

export function oneOf<const Word extends string>(...words: Word[]): Shape<Word> {
  const fits = (value: unknown): value is Word => words.some((word) => word === value);
  return shape('string', `one of ${words.join(', ')}`, fits);
}

export function repeated<T>(element: Shape<T>): Shape<readonly T[]> {
  return {
    type: `repeated ${element.type}`,
    check(value, place) {
      if (!Array.isArray(value)) throw new Error(`${place} must be a list`);
      for (const [i, one] of value.entries()) element.check(one, `${place}[${i}]`);
    },
  };
}

export function orNull<T>(present: Shape<T>): Shape<T | null> {
  return {
    type: present.type,
    check: (value, place) => value === null || present.check(value, place),
  };
}

/** Allows a field to be missing, because earlier releases do not write it. */
export function orMissing<T>(present: Shape<T>): Shape<T | undefined> {
  return {
    type: present.type,
    check: (value, place) => value === undefined || present.check(value, place),
  };
}

/** Gives a shape the name of one of protobuf's well-known types, which have JSON of their own. */
export function wellKnown<T>(
  type: 'StringValue' | 'ListValue' | 'Value',
  json: Shape<T>,
): Shape<T> {
  return { ...json, type };
}

/** Every field of `T` needs a shape. Other fields are allowed, since a later release adds some. */
export function message<T>(fields: { readonly [Name in keyof T]-?: Shape<T[Name]> }): Shape<T> {
  const entries: [string, Shape<unknown>][] = Object.entries(fields);
  return {
    type: `{ ${entries.map(([name, { type }]) => `${type} ${name};`).join(' ')} }`,
    check(value, place) {
      if (typeof value !== 'object' || value === null)
        throw new Error(`${place} must be an object`);
      for (const [name, field] of entries)
        checked(field, Reflect.get(value, name), `${place}.${name}`);
    },
  };
}

/** Returns the value itself. A copy would lose unknown fields, which take part in merging maps. */
export function checked<T>(wanted: Shape<T>, value: unknown, place: string): T {
  wanted.check(value, place);
  return value;
}
