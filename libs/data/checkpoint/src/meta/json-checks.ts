import { StorageError } from '@kiwi/kernel';

export function areIndexes(value: unknown, length: number): boolean {
  return Array.isArray(value) && value.length === length && value.every(isIndex);
}

export function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function areTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

export function isIndex(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

export function corrupt(what: string, cause?: unknown): StorageError {
  return new StorageError('KIWI_CHECKPOINT_CORRUPT', `The description of the checkpoint ${what}.`, {
    cause,
  });
}
