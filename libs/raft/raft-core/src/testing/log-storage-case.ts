import type { StoredLog } from '../core/stored-state.ts';
import type { Entry, EntryKind, LogIndex, StoredMembership, Term } from '../core/types.ts';
import type { LogStorage, LogWrite } from '../ports/log-storage.ts';
import type { ConformanceCase } from './conformance-case.ts';

/** A location for one log, empty at first. */
export interface LogStorageSubject {
  /**
   * Creates a new, unopened storage object for this location. Called again after the previous one
   * was closed, to check what a restarted process would find.
   */
  create(): LogStorage;
  /** Removes the location. */
  dispose(): Promise<void>;
}

interface OpenedLog {
  /** What the first `open` has returned. */
  readonly opened: StoredLog;
  /** Closes the storage, and opens a new one at its location. */
  readonly restart: () => Promise<[LogStorage, StoredLog]>;
  readonly close: () => Promise<void>;
}

/** Runs a case on an opened, empty storage. The suite closes the last one. */
export function storageCase(
  name: string,
  body: (storage: LogStorage, log: OpenedLog) => Promise<void>,
): ConformanceCase<LogStorageSubject> {
  return {
    name,
    async run(factory) {
      const subject = await factory();
      const open: LogStorage[] = [];
      const close = async () => open.pop()?.close();
      const restart: OpenedLog['restart'] = async () => {
        await close();
        const storage = subject.create();
        open.push(storage);
        return [storage, await storage.open()];
      };
      try {
        const [storage, opened] = await restart();
        await body(storage, { opened, restart, close });
        await close();
      } finally {
        await subject.dispose();
      }
    },
  };
}

export function entry(
  index: LogIndex,
  term: Term,
  kind: EntryKind = 'command',
  text = `e${index}`,
): Entry {
  return { index, term, kind, data: Uint8Array.from(text, (c) => c.charCodeAt(0)) };
}

/** Entries from `from` to `to` of one term. */
export function entries(from: LogIndex, to: LogIndex, term: Term = 1): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => entry(from + i, term));
}

export function membership(index: LogIndex, term: Term, text: string): Entry {
  return entry(index, term, 'membership', text);
}

export function texts(memberships: readonly StoredMembership[]): readonly string[] {
  return memberships.map(({ index, data }) => `${index} ${String.fromCharCode(...data)}`);
}

/** Writes only what is given. */
export function write(storage: LogStorage, changes: Partial<LogWrite>): Promise<void> {
  return storage.write({
    hardState: null,
    reset: null,
    truncateFrom: null,
    entries: [],
    ...changes,
  });
}

export function append(storage: LogStorage, entries: readonly Entry[]): Promise<void> {
  return write(storage, { entries });
}

/** Entries as plain data, so that any kind of byte array can be compared. */
export function plain(entries: readonly Entry[]): unknown {
  return entries.map(({ index, term, kind, data }) => ({ index, term, kind, data: [...data] }));
}
