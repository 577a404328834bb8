import type { Cancel } from './world/clock.ts';

/** Adds a listener to a {@link Hook}. Returns a function that removes it. */
export type Listen<A = void, B = void> = (listener: (a: A, b: B) => void) => Cancel;

/** An event with any number of listeners. Its two arguments are fixed, so `emit` needs no array. */
export interface Hook<A = void, B = void> extends Listen<A, B> {
  /** Calls the listeners in the order in which they were added. Only the owner calls it. */
  readonly emit: (a: A, b: B) => void;
}

/**
 * Creates an event for listeners that are built after its owner. A callback that exists earlier
 * belongs in the owner's constructor.
 */
export function hook<A = void, B = void>(): Hook<A, B> {
  // A list never changes, because a listener may add or remove one while the others are called.
  let listeners: readonly ((a: A, b: B) => void)[] = [];
  const listen: Listen<A, B> = (listener) => {
    listeners = [...listeners, listener];
    return () => {
      listeners = listeners.filter((other) => other !== listener);
    };
  };
  const emit = (a: A, b: B): void => {
    for (const listener of listeners) listener(a, b);
  };
  return Object.assign(listen, { emit });
}
