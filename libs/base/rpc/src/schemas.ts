// The JSON that processes exchange. Only these schemas have a counterpart in `control.proto`.
import * as v from 'valibot';

export type Schema<T> = v.GenericSchema<T>;
export type ValueOf<S> = S extends Schema<infer T> ? T : never;

export function wholeNumber(max: number): Schema<number> {
  const wanted = `a whole number from 0 to ${max}`;
  return v.pipe(
    v.number(wanted),
    v.integer(wanted),
    v.minValue(0, wanted),
    v.maxValue(max, wanted),
  );
}

export const integer = wholeNumber(Number.MAX_SAFE_INTEGER);
export const port = wholeNumber(65_535);
export const float: Schema<number> = v.pipe(v.number('a number'), v.finite('a number'));
export const text: Schema<string> = v.string('a string');
export const flag: Schema<boolean> = v.boolean('true or false');
/** Nobody reads an empty message, so a later release may fill it. */
export const empty: Schema<unknown> = v.unknown();
/** Any JSON. Its reader checks it. */
export const anyValue: Schema<unknown> = v.unknown();

export const oneOf = <const Word extends string>(...words: Word[]): Schema<Word> =>
  v.picklist(words, `one of ${words.join(', ')}`);
export const repeated = <T>(element: Schema<T>): Schema<readonly T[]> => v.array(element, 'a list');
export const orNull = <T>(present: Schema<T>): Schema<T | null> => v.nullable(present);
/** A new field needs this, because the previous release does not send it. */
export const orMissing = <T>(present: Schema<T>): Schema<T | undefined> => v.optional(present);

/** Every field of `T` needs a schema. Other fields are allowed, because later releases add some. */
export function message<T>(fields: { readonly [Name in keyof T]-?: Schema<T[Name]> }): Schema<T> {
  return v.object(fields as v.ObjectEntries, 'an object') as Schema<unknown> as Schema<T>;
}

export const fits = <T>(schema: Schema<T>, value: unknown): value is T => v.is(schema, value);

/**
 * Returns the value itself. A copy would lose unknown fields, which take part in merging maps.
 * @throws Error that names the place, such as `map.machines[0].port`
 */
export function checked<T>(schema: Schema<T>, value: unknown, name: string): T {
  const [issue] = v.safeParse(schema, value, { abortEarly: true }).issues ?? [];
  if (issue === undefined) return value as T;
  const { path = [], message: wanted } = issue;
  const place = path.map(({ key }) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`));
  const fault = path.at(-1)?.origin === 'key' ? 'is missing' : `must be ${wanted}`;
  throw new Error(`${name}${place.join('')} ${fault}`);
}
