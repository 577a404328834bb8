import type { Collection, Value, ValueType } from '../value.ts';

/** Whether a value is a collection of this type, in whichever form. */
export function hasType<Type extends ValueType>(
  value: Value | undefined,
  type: Type,
): value is Extract<Collection, { readonly type: Type }> {
  return typeof value === 'object' && value.type === type;
}
