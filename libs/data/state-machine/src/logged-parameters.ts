import { hook } from '@kiwi/kernel';

/** A parameter of CONFIG, with its value as a client gave it. Null removes the value. */
export interface ParameterChange {
  readonly name: string;
  readonly value: string | null;
}

export const parameterBytesMax = 1024;
const parametersMax = 1024;

/**
 * The cluster-wide parameters that CONFIG SET has changed. Apply only stores their texts, so a
 * later release can declare another one without a log feature.
 */
export class LoggedParameters {
  /**
   * The last change of each. A removal stays as a tombstone, because a node may have a value that
   * it did not take from the log, such as one that was set during an upgrade.
   */
  list: readonly ParameterChange[] = [];
  /** Called inside `apply`, and when a checkpoint brings other values. */
  readonly onChanged = hook();

  change({ name, value }: ParameterChange): void {
    const others = this.list.filter((one) => one.name !== name);
    const fits = Math.max(name.length, value?.length ?? 0) <= parameterBytesMax;
    if (fits && others.length < parametersMax) this.replaceWith([...others, { name, value }]);
  }

  replaceWith(list: readonly ParameterChange[]): void {
    if (JSON.stringify(list) === JSON.stringify(this.list)) return;
    this.list = list;
    this.onChanged.emit();
  }
}
