import { isBytes, typeName } from '../bytes.ts';
import type { SnapshottingStateMachine } from './state-machine.ts';

/** Whether `snapshot` is a generator function, which reads the state only as it is iterated. */
export function readsLiveState(machine: object): boolean {
  return 'snapshot' in machine && typeName(machine.snapshot).endsWith('GeneratorFunction');
}

/**
 * Calls `snapshot` now, for a snapshot store. The iteration throws a `TypeError` at anything but
 * bytes, which a store might otherwise save as an empty state.
 */
export function snapshotPieces(
  machine: Pick<SnapshottingStateMachine, 'snapshot'>,
): AsyncIterable<Uint8Array> {
  const pieces: unknown = machine.snapshot();
  if (isBytes(pieces)) return checked([pieces]);
  // The array may be the state itself, which grows while it is written.
  return checked(Array.isArray(pieces) ? [...pieces] : pieces);
}

async function* checked(pieces: unknown): AsyncGenerator<Uint8Array, void, undefined> {
  if (!(Symbol.iterator in Object(pieces) || Symbol.asyncIterator in Object(pieces))) {
    throw notBytes(pieces);
  }
  for await (const piece of pieces as AsyncIterable<unknown>) {
    if (!isBytes(piece)) throw notBytes(piece);
    yield piece;
  }
}

function notBytes(value: unknown): TypeError {
  return new TypeError(
    `snapshot() must give pieces of the type Uint8Array, not ${typeName(value)}`,
  );
}
